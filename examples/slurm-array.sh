#!/bin/bash
# Grades a class in 20 parts. Type this in the project's folder, on a file system that all nodes share:
#   sbatch examples/slurm-array.sh
# Put course.yaml and the stages that it names beside the submissions' folder, ../class.
# The tasks inherit your PATH, so first load the modules for Node, Python, GCC and Java 17 or later.
# To repeat only part 7, add --array=7. At the end, put the parts together:
#   npx --no-install lab merge runs/class-class-*-of-20
#SBATCH --job-name=grade-class
#SBATCH --array=1-20
#SBATCH --nodes=1
#SBATCH --ntasks=1
#SBATCH --cpus-per-task=4
#SBATCH --mem=8G
#SBATCH --time=08:00:00

# Exit code 1 says that some submissions have no grade, so the part is complete.
npx --no-install lab grade-all ../class --rubric ../course.yaml \
  --shard "$SLURM_ARRAY_TASK_ID/20" || [ $? = 1 ]
