about: >-
  Trains a reward model with one output for each rated attribute, by regression. The defaults fit HelpSteer's columns.
  Select an attribute with label in a reward of type model.
paper: Directional Preference Alignment, arXiv:2402.18571
purpose: reward-modeling
keys:
  type: labelled
  objective: {type: squared-error, attributes: [helpfulness, verbosity], scale: 4}
