title: "EconProver: Towards More Economical Test-Time Scaling for Automated Theorem Proving"
arxiv: "2509.12603"
purpose: search
names: [econ-prover, econ-prover-switch, econ-prover-heads]
experimental: [econ-prover]
summary: Reasons only where a direct answer fails, and spreads parallel samples over prefixes trained by difficulty.
deviations: >-
  Heads are text prefixes of one policy trained by GRPO, not soft prompts on a frozen model trained by PPO. The switch
  compares the mean rewards of the two modes. Any reward replaces the proof checker.
command: ./waggle train recipes/testbeds/two-modes.yaml
outcome: With one seed, the switch keeps most of the reasoning mode's accuracy with fewer tokens. The heads are not measured.
results: results/search.md#econprover
