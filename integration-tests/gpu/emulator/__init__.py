"""An emulated NVIDIA driver, under which PyTorch's real CUDA libraries run."""
