"""Trains a model with transformers and PEFT on an emulated GPU: peer.py MODEL sft|grpo ROWS PROMPT COMPLETION.

It runs in a process of its own, on the emulator's PyTorch. Each step ends with a TorchScript call, which writes the log.
"""

import os
import sys
from pathlib import Path

LIBRARIES = Path(os.environ["PYTORCH_LIBRARY_PATH"])
sys.path[0] = str(LIBRARIES.parents[1])
# These are built for another PyTorch.
sys.modules.update(torchvision=None, bitsandbytes=None, triton=None)

import torch  # noqa: E402

torch.ops.load_library(LIBRARIES / "libnvfuser_codegen.so")

from peft import LoraConfig, get_peft_model  # noqa: E402
from transformers import AutoConfig, AutoModelForCausalLM  # noqa: E402

# Without a mask, transformers selects FlashAttention, as for a batch without padding. It then ignores a sliding window, whose
# mask would cost it more.
UNMASKED = {"attention_mask": {"full_attention": None, "sliding_attention": None}, "use_cache": False}


def sft_loss(model, ids, completion):
    return model(ids, labels=ids, **UNMASKED).loss


def grpo_loss(model, ids, completion):
    """The least that GRPO needs: logits only for completions, and no entropy."""
    logits = model(ids, logits_to_keep=completion + 1, **UNMASKED).logits[:, :-1]
    logp = logits.log_softmax(-1).gather(2, ids[:, -completion:, None])
    return -(logp - logp.detach()).exp().mean()


def main(folder, method, rows, prompt, completion):
    with torch.device("meta"):
        model = AutoModelForCausalLM.from_config(AutoConfig.from_pretrained(folder), dtype=torch.bfloat16)
        model.gradient_checkpointing_enable({"use_reentrant": False, "preserve_rng_state": False})
        model = get_peft_model(model, LoraConfig(r=16, target_modules="all-linear"))
    model.to_empty(device="cuda").train().tie_weights()
    optimizer = torch.optim.AdamW([p for p in model.parameters() if p.requires_grad], fused=True)
    ids = torch.ones(rows, prompt + completion, dtype=torch.long).cuda()
    script = torch.jit.CompilationUnit("def step(x):\n  return x + 1\n")
    for _ in range(2):
        with torch.autocast("cuda", torch.bfloat16):
            loss = {"sft": sft_loss, "grpo": grpo_loss}[method](model, ids, completion)
        loss.backward()
        optimizer.step()
        optimizer.zero_grad()
        script.step(ids)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], *map(int, sys.argv[3:]))
