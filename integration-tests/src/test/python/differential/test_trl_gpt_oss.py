"""Scripts load gpt-oss with its experts dequantized. That is no change, so the run needs no copy of the model."""

import pytest
import torch
import waggle.trl
from peft import LoraConfig, get_peft_model
from transformers import AutoTokenizer, GptOssConfig, GptOssForCausalLM
from waggle.trl._changes import changed_weights
from waggle.trl._models import source

from architectures.mxfp4 import dequantized, packed_tensors, published_copy
from differential import trl_script as script
from support.chat_models import Family

TEXT = "One, two, three."


@pytest.fixture(scope="module")
def published(tmp_path_factory):
    folder = tmp_path_factory.mktemp("gpt-oss")
    plain = Family("qwen3", "llama", "qwen3", "<|im_end|>", "<|endoftext|>", ()).save_policy(folder / "plain", [TEXT])
    tokenizer = AutoTokenizer.from_pretrained(plain)
    sizes = {"hidden_size": 32, "intermediate_size": 32, "num_hidden_layers": 1, "num_local_experts": 4}
    heads = {"num_attention_heads": 2, "num_key_value_heads": 1, "head_dim": 16}
    config = GptOssConfig(vocab_size=len(tokenizer), eos_token_id=tokenizer.eos_token_id, **sizes, **heads)
    torch.manual_seed(0)
    GptOssForCausalLM(config).save_pretrained(plain)
    return published_copy(plain, folder / "published", packed_tensors(plain))


def test_dequantized_experts_count_as_changed_only_once_they_are(published):
    model = dequantized(published)

    assert changed_weights(model, published) == []
    model.model.layers[0].mlp.experts.down_proj.data += 1
    assert changed_weights(model, published) == ["model.layers.0.mlp.experts.down_proj"]


def test_an_adapter_of_the_experts_is_refused_before_training(published, tmp_path):
    config = LoraConfig(target_modules=["q_proj"], target_parameters=["experts.down_proj"])

    with pytest.raises(waggle.Error, match=r"PEFT could not load the trained adapter of experts\.down_proj"):
        source(get_peft_model(dequantized(published), config), None, tmp_path)


@pytest.mark.usefixtures("spark")
@pytest.mark.parametrize("has_adapter", [False, True])
def test_a_dequantized_model_trains_from_its_folder(has_adapter, published, tmp_path, capfd):
    model = dequantized(published).float()
    if has_adapter:
        model = get_peft_model(model, LoraConfig(target_modules="all-linear"))
    trained = next(tensor for name, tensor in model.named_parameters() if ("lora_B" if has_adapter else "experts") in name)
    before = trained.detach().clone()

    trainer = script.trainer(waggle.trl, "SFT", tmp_path, {"max_steps": 2}, model=model, train_dataset=[{"text": TEXT}] * 4)
    if not has_adapter:
        with pytest.raises(waggle.Error, match=r"(?s)Cannot start the run.*no load-balancing loss"):
            trainer.train()
        trainer.args.router_aux_loss_coef = 0
    trainer.train()

    assert not trained.equal(before)
    assert "the model in memory differs" not in capfd.readouterr().out
