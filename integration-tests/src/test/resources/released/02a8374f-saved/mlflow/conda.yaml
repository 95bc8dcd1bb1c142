name: waggle
channels: [conda-forge]
dependencies: [python=3.11, openjdk=17, pip, {pip: [mlflow>=2.19, waggle-spark==0.3.0]}]
