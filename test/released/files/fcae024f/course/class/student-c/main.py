print("not finished")
