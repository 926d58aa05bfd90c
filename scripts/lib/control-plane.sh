# shellcheck shell=bash
# Kubernetes' control plane as local processes, for a check that has its own network namespace; source it after harness.sh.
# $NODE has the API server's certificate, the administrator's token, and a CA for the masters' certificates.

NODE=$WORK/node
export KUBECONFIG=$WORK/kubeconfig KUBECACHEDIR=$WORK/cache HELM_{CACHE,CONFIG,DATA}_HOME="$WORK/helm" AWS_EC2_METADATA_DISABLED=true
unset "${!HELM_KUBE@}" HELM_NAMESPACE HELM_DRIVER KUBERNETES_SERVICE_HOST
# shellcheck disable=SC2034 # for the checks
COMPONENT=(--kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false)

quietly() { "$@" >"$WORK/out" 2>&1 || { cat "$WORK/out" && return 1; }; }
silently() { "$@" >/dev/null 2>&1; }
fails_with() { ! "${@:2}" >"$WORK/out" 2>&1 && quietly grep -- "$1" <<<"$(cat "$WORK/out")"; } # pattern, command...
holds() { kubectl get "${@:2}" -o json | jq -e "$1" >/dev/null; } # jq filter, arguments of `kubectl get`...

# Starts etcd and the API server, and sets $API to the server's URL.
start_api_server() { # address, port, further options...
  local etcd=http://127.0.0.1:$((PORT + 1)) peer=http://127.0.0.1:$((PORT + 2))
  API=https://$1:$2
  export no_proxy='*' NO_PROXY='*'
  mkdir "$NODE"
  openssl rand -hex 16 >"$NODE/token"
  echo "$(cat "$NODE/token"),admin,admin,system:masters" >"$WORK/tokens.csv"
  quietly openssl genrsa -out "$WORK/accounts.key"
  quietly openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=ca -days 365 \
    -keyout "$NODE/ca.key" -out "$NODE/ca.crt"
  etcd --data-dir "$WORK/etcd" --unsafe-no-fsync --listen-client-urls "$etcd" --advertise-client-urls "$etcd" --listen-peer-urls "$peer" \
    >"$WORK/etcd.log" 2>&1 &
  kube-apiserver --etcd-servers "$etcd" --bind-address "$1" --advertise-address "$1" --secure-port "$2" --cert-dir "$NODE" \
    --token-auth-file "$WORK/tokens.csv" --authorization-mode RBAC --endpoint-reconciler-type none --service-account-issuer "$API" \
    --service-account-key-file "$WORK/accounts.key" --service-account-signing-key-file "$WORK/accounts.key" \
    "${@:3}" >"$WORK/apiserver.log" 2>&1 &
  install -m 600 /dev/stdin "$KUBECONFIG" <<END
{apiVersion: v1, kind: Config, current-context: check,
 clusters: [{name: check, cluster: {server: "$API", certificate-authority: "$NODE/apiserver.crt"}}],
 users: [{name: check, user: {token: "$(cat "$NODE/token")"}}],
 contexts: [{name: check, context: {cluster: check, user: check}}]}
END
  eventually test -s "$NODE/apiserver.crt"
  eventually silently kubectl get --raw /readyz
  echo "Kubernetes $(kubectl version -o json | jq -r .serverVersion.gitVersion), Helm $(helm version --short)"
}

# Creates a namespace that enforces the Pod Security Standard `restricted`, and makes it the current one.
enter() { # namespace, labels...
  # shellcheck disable=SC2034 # for the checks
  NAMESPACE=$1
  silently kubectl get namespace "$1" || quietly kubectl create namespace "$1"
  quietly kubectl label namespace "$1" pod-security.kubernetes.io/enforce=restricted "${@:2}"
  quietly kubectl config set-context --current --namespace "$1"
}
