"""An adapter keeps PEFT's outputs on its way into Waggle and back, however it was configured or attached."""

import shutil

import pytest
import torch
from peft import AutoPeftModelForCausalLM, LoraConfig, PeftModel, get_peft_model
from transformers import AutoModelForCausalLM, AutoModelForImageTextToText, AutoTokenizer, LlamaConfig, Qwen3_5Config, set_seed
from waggle import Error, Model
from waggle.trl import SFTConfig, SFTTrainer, _table
from waggle.trl._folder import Folder
from waggle.trl._policy import Policy

from support.tool_models import TINY

pytestmark = pytest.mark.usefixtures("spark")


@pytest.fixture
def base(tmp_path):
    set_seed(0)
    tokenizer = AutoTokenizer.from_pretrained(TINY)
    sizes = {"hidden_size": 16, "intermediate_size": 32, "num_hidden_layers": 2, "num_attention_heads": 2}
    config = LlamaConfig(vocab_size=len(tokenizer), initializer_range=0.2, tie_word_embeddings=True, **sizes)
    for part in (tokenizer, AutoModelForCausalLM.from_config(config)):
        part.save_pretrained(tmp_path / "base")
    return AutoModelForCausalLM.from_pretrained(str(tmp_path / "base"))


def lora(**options):
    return LoraConfig(**{"r": 4, "init_lora_weights": False, "task_type": "CAUSAL_LM"} | options)


def logits(model):
    return model(torch.tensor([[5, 9, 7, 11]])).logits


@pytest.mark.parametrize(
    "options",
    [
        {"rank_pattern": {"q_proj": 6, "1.self_attn.v_proj": 2}, "alpha_pattern": {"v_proj": 3}},
        {"rank_pattern": {"q_proj": 6}, "use_rslora": True, "target_modules": ["q_proj", "up_proj"], "layers_to_transform": 0},
        {"target_modules": r".*(1\.mlp\.up|v)_proj", "exclude_modules": ["0.self_attn.v_proj"]},
    ],
)
def test_a_saved_adapter_merges_as_in_peft(options, base, tmp_path):
    model = get_peft_model(base, lora(**options))
    model.save_pretrained(tmp_path / "adapter", save_embedding_layers=True)

    Model.load(tmp_path / "adapter").save(tmp_path / "merged")

    torch.testing.assert_close(logits(AutoModelForCausalLM.from_pretrained(tmp_path / "merged")), logits(model))


def test_changed_embeddings_are_not_dropped(base, tmp_path):
    base.get_input_embeddings().weight.data[-1, -1] += 1
    get_peft_model(base, lora()).save_pretrained(tmp_path / "adapter", save_embedding_layers=True)

    with pytest.raises(Error, match=r"it has base_model\.model\.lm_head\.weight and 1 more"):
        Model.load(tmp_path / "adapter").save(tmp_path / "merged")


def add_to_changed(model):
    model.model.norm.weight.data += 0.5
    model.add_adapter(lora(), "other")
    return model


@pytest.mark.filterwarnings("ignore:The adapter works only with the changed base model")
@pytest.mark.parametrize(
    ("attach", "subfolder"),
    [
        (add_to_changed, ""),
        (lambda model: get_peft_model(model, lora(init_lora_weights="pissa")), ""),
        (lambda model: get_peft_model(get_peft_model(model, lora()).merge_and_unload(), lora(), "other"), "other"),
    ],
)
def test_an_object_receives_and_saves_the_engines_adapter(attach, subfolder, base, tmp_path):
    model = attach(base)
    expected = logits(model)
    policy = Policy(_table.translate("sft", SFTConfig(bf16=False), model=model), None)
    policy.source = policy.current(tmp_path / "inputs")
    for parameter in model.parameters():
        if parameter.requires_grad:
            parameter.data.zero_()

    policy.adopt(Model(policy.source.path))
    policy.save(Folder.at(tmp_path / "out"))

    torch.testing.assert_close(logits(model), expected)
    torch.testing.assert_close(logits(AutoPeftModelForCausalLM.from_pretrained(str(tmp_path / "out" / subfolder))), expected)


@pytest.mark.filterwarnings("error:The adapter works only")
def test_the_adapter_of_a_multimodal_models_text_class_names_the_original_base(tmp_path):
    tokenizer, folder = AutoTokenizer.from_pretrained(TINY), tmp_path / "base"
    text = {"hidden_size": 32, "intermediate_size": 32, "num_hidden_layers": 2, "num_attention_heads": 2}
    text |= {"num_key_value_heads": 1, "linear_num_key_heads": 1, "linear_num_value_heads": 1, "vocab_size": len(tokenizer)}
    tower = {"hidden_size": 16, "intermediate_size": 16, "depth": 1, "num_heads": 2, "out_hidden_size": 32}
    config = Qwen3_5Config(text_config=text | {"layer_types": ["linear_attention", "full_attention"]}, vision_config=tower)
    set_seed(0)
    for part in (tokenizer, AutoModelForImageTextToText.from_config(config)):
        part.save_pretrained(folder)
    args = SFTConfig(tmp_path / "out", max_steps=1, learning_rate=0.1, bf16=False)
    model, adapter = AutoModelForCausalLM.from_pretrained(str(folder)), LoraConfig(target_modules=["q_proj", "in_proj_qkv"])
    before = logits(model)
    trainer = SFTTrainer(model, args, train_dataset=[{"text": "1+2=3"}], peft_config=adapter)

    trainer.train()
    trainer.save_model(tmp_path / "adapter")
    shutil.rmtree(tmp_path / "out")
    Model.load(tmp_path / "adapter").save(tmp_path / "merged")

    expected = logits(trainer.model)
    assert not expected.allclose(before)
    assert LoraConfig.from_pretrained(tmp_path / "adapter").base_model_name_or_path == str(folder)
    loaded = PeftModel.from_pretrained(AutoModelForCausalLM.from_pretrained(folder), tmp_path / "adapter")
    torch.testing.assert_close(logits(loaded), expected)
    torch.testing.assert_close(logits(AutoModelForCausalLM.from_pretrained(tmp_path / "merged")), expected)
