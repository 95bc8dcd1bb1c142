title: "Learning in Sparse Rewards settings through Quality-Diversity algorithms"
arxiv: "2203.01027"
purpose: exploration
names: [taxons, serene, stax, novelty-search]
experimental: [taxons, serene, stax, novelty-search]
summary: Evolves diverse controllers in a learned behavior space (TAXONS), maximizes the sparse rewards that the search finds with local emitters (SERENE), or does both (STAX).
deviations: The autoencoder has linear layers and sees one final image, and the thesis's signature descriptor is missing. An emitter's mutations have a third of the length of the distance to the nearest genome, rather than that deviation per gene. STAX breaks ties within a Pareto front by novelty, not by crowding distance.
command: ./waggle compare recipes/arms/taxons.yaml
outcome: In a maze, the learned descriptor covers as much as a hand-made one and more than a random encoder, and emitters raise the best return.
results: plugins/explore/docs/results.md#taxons-serene-and-stax
