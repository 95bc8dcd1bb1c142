# SAPO (arXiv:2509.08721) with a pretrained model: adapters that train alone on 8 groups per round, against 4 local and 4
# external groups.
#
#   ./waggle compare recipes/arms/swarm-gym.yaml
#   python integration-tests/benchmarks/cumulative_reward.py runs/swarm-gym-arms
name: swarm-gym-arms
seeds: [1]
metric: held-out/pass@1
columns: [reward/mean, exchange/training_reward, exchange/filled]
arms:
  - {name: 8-0, recipe: ../swarm-gym.yaml, set: [exchange=none, phases.grpo.problems=8]}
  - {name: 4-4, recipe: ../swarm-gym.yaml, set: []}
