task:
  columns:
    answer: "answer"
    prompt: "prompt"
