title: One Token to Fool LLM-as-a-Judge
arxiv: "2507.08794"
purpose: llm-judges
names: [master-rm]
summary: Trains an LLM judge on truncated completions labelled incorrect, so that it rejects content-free openers.
deviations: The negatives are cut from the dataset's own completions, where the paper generates new ones.
command: ./waggle compare recipes/arms/master-rm.yaml
outcome: >-
  Truncated negatives remove most of a tiny judge's false positives on content-free phrases.
results: plugins/research/docs/results.md#master-rm
