# Grades a class in 20 parts, each in a pod of its own. The volume claim `grading` has the submissions
# in the folder `class`, course.yaml and the stages that it names, and gets the parts. Build the image
# `hearsay` in the project's folder, with the compilers that the submissions need:
#   FROM node:26-trixie
#   RUN apt-get update && apt-get install -y python3 build-essential openjdk-21-jdk-headless
#   COPY . /hearsay
#   RUN cd /hearsay && npm ci && npm run build
#
# When the job is complete, put the parts together where the volume is mounted:
#   npx --no-install lab merge /grading/parts/* --out /grading/marks
apiVersion: batch/v1
kind: Job
metadata:
  name: grade-class
spec:
  completionMode: Indexed
  completions: 20
  parallelism: 5
  backoffLimitPerIndex: 2
  template:
    spec:
      restartPolicy: Never
      # Submissions are untrusted programs: they get no access to the cluster.
      automountServiceAccountToken: false
      enableServiceLinks: false
      containers:
        - name: lab
          image: hearsay
          workingDir: /hearsay
          command: [sh, -c]
          # Kubernetes counts from 0. Exit code 1 says that some submissions have no grade, so the pod
          # is not to be repeated.
          args:
            - >-
              npx --no-install lab grade-all /grading/class --rubric /grading/course.yaml
              --shard "$((JOB_COMPLETION_INDEX + 1))/20"
              --out "/grading/parts/$JOB_COMPLETION_INDEX" || [ $? = 1 ]
          resources:
            requests: { cpu: "4", memory: 8Gi }
            limits: { cpu: "4", memory: 8Gi }
          volumeMounts:
            - { name: grading, mountPath: /grading }
      volumes:
        - name: grading
          persistentVolumeClaim: { claimName: grading }
