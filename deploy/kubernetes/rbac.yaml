# Lets a driver create, watch and delete its executors and their resources, in its namespace.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: waggle
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: waggle-driver
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, get, list, watch, delete, deletecollection]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create, get, list, delete, deletecollection]
  - apiGroups: [""]
    resources: [services, persistentvolumeclaims]
    verbs: [get, list, delete, deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: waggle-driver
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: waggle-driver
subjects:
  - kind: ServiceAccount
    name: waggle
