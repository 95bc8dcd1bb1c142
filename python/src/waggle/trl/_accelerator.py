"""What scripts call on trainer.accelerator."""

from __future__ import annotations

from typing import Any


class Accelerator:
    """Answers as accelerate.Accelerator does in a single process: the script runs only on the driver."""

    is_main_process = is_local_main_process = True
    num_processes = 1
    process_index = local_process_index = 0
    device = "cpu"
    print = staticmethod(print)

    def wait_for_everyone(self) -> None:
        """Returns at once."""

    def end_training(self) -> None:
        """Does nothing, as there is no process group to close."""

    def unwrap_model(self, model: Any, **options: Any) -> Any:
        """Returns the model, which nothing wraps."""
        return model
