{{- if and (ne (toString .Values.rolloutGuard) "false") (semverCompare ">=1.30-0" .Capabilities.KubeVersion.Version) }}
{{- $name := .Release.Name }}
{{- $policy := printf "%s-rollout.%s" $name .Release.Namespace }}
{{- /* The controller's own account, and the usual user of a controller manager without --use-service-account-credentials. */}}
{{- $users := list "system:serviceaccount:kube-system:statefulset-controller" "system:kube-controller-manager" }}
{{- if .Values.rolloutGuardUser }}
  {{- $users = list .Values.rolloutGuardUser }}
{{- else if and (lookup "v1" "Namespace" "" "kube-system") (not (lookup "v1" "ServiceAccount" "kube-system" "statefulset-controller")) }}
  {{- /* The controllers share a user whose name is unknown. Without a cluster, as in `helm template`, both lookups are empty. */}}
  {{- $users = list }}
{{- end -}}
# The StatefulSet's controller ignores disruption budgets, and begins a rollout even while another master is down. This policy refuses its
# delete until the budget allows one. The controller retries.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  # With Fail, an API server that has not loaded the budgets yet would refuse the deletes of all callers.
  failurePolicy: Ignore
  paramKind: {apiVersion: policy/v1, kind: PodDisruptionBudget}
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  matchConditions:
    {{- with $users }}
    - name: by-the-controller
      expression: >-
        request.userInfo.username in {{ toJson . }}
    {{- end }}
    # For controllers that share a user. The garbage collector and the namespace controller set a propagation policy. Taint eviction,
    # preemption and the collector of pods mark the pod first.
    - name: as-in-a-rollout
      expression: >-
        !has(request.options.propagationPolicy) && !has(oldObject.metadata.deletionTimestamp)
        && !(has(oldObject.status.conditions) && oldObject.status.conditions.exists(c, c.type == 'DisruptionTarget' && c.status == 'True'))
  variables:
    - name: budget
      expression: params.status
    - name: known
      expression: has(variables.budget.observedGeneration)
    - name: ready
      expression: has(oldObject.status.conditions) && oldObject.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
    - name: running
      expression: >-
        oldObject.status.phase == 'Running'
        && (!has(oldObject.status.containerStatuses) || oldObject.status.containerStatuses.exists(c, has(c.state.running)))
    - name: scaledAway
      expression: int(oldObject.metadata.name.substring({{ len $name | add1 }})) >= variables.budget.expectedPods
  validations:
    # During an election, no master is ready.
    - expression: >-
        !variables.running || variables.known && (variables.budget.disruptionsAllowed > 0 || variables.scaledAway
        || !variables.ready && variables.budget.currentHealthy >= variables.budget.desiredHealthy)
      message: Another master is not ready. The rollout continues when it is; see docs/operating/kubernetes.md.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
  # The API server looks for the budget before it checks the caller, so Deny would refuse every delete once the budget is gone.
  paramRef: {name: {{ $name }}, parameterNotFoundAction: Allow}
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
    objectSelector:
      matchLabels:
        app: {{ $name }}
      matchExpressions:
        - {key: statefulset.kubernetes.io/pod-name, operator: Exists}
---
# Matches no pod, and outlives the release. An API server that has lost its last such binding stops watching disruption budgets until it
# restarts: https://github.com/kubernetes/kubernetes/issues/130887
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}.idle
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  policyName: {{ $policy }}
  validationActions: [Audit]
  paramRef: {name: {{ $name }}, parameterNotFoundAction: Allow}
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: DoesNotExist}
{{- end }}
