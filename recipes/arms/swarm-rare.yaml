# SAPO where rewards are as rare as in its paper (arXiv:2509.08721, §4). Eight copies of a policy start from SFT on sums
# of which 97% are wrong. I-J means I local and J external groups per round. A node searches all of the others' groups for
# those whose rewards differ.
#
#   ./waggle train recipes/arithmetic-grpo.yaml --run swarm-rare-start \
#       --set task.demonstration-noise=0.97 --set phases.warm-up.steps=180 --set phases.grpo.steps=1
#   ./waggle compare recipes/arms/swarm-rare.yaml
#   python integration-tests/benchmarks/cumulative_reward.py runs/swarm-rare-arms
name: swarm-rare-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/mean, exchange/training_reward, exchange/filled]
arms:
  - name: 8-0
    recipe: ../swarm-sums.yaml
    set:
      - &start models.policy.path=swarm-rare-start/checkpoints/step-000180/policy
      - &nodes "nodes={ada: {}, ben: {}, cyd: {}, dan: {}, eve: {}, fay: {}, gus: {}, hal: {}}"
      - &rounds phases.grpo.steps=40
      - exchange=none
      - phases.grpo.problems=8
  - name: 6-2
    recipe: ../swarm-sums.yaml
    set: [*start, *nodes, *rounds, &all exchange.limit=56, exchange.external=2, phases.grpo.problems=6]
  - name: 4-4
    recipe: ../swarm-sums.yaml
    set: [*start, *nodes, *rounds, *all]
  - name: 2-6
    recipe: ../swarm-sums.yaml
    set: [*start, *nodes, *rounds, *all, exchange.external=6, phases.grpo.problems=2]
