"""The modules that worker.py loads. PythonProcess.java lists them."""
