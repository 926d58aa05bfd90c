#!/bin/sh
# Prepares a master's volume. An empty one is formatted only for the master's first start, or if RELEASE-bootstrap says how. Otherwise it
# is a lost disk: the master has forgotten its votes and acknowledged entries, so it refuses to start.
# /formats/POD is "CLUSTER-ID/N" if the pod was formatted as one of the first N masters of that cluster, and else "CLUSTER-ID/other".
set -eu
identity=/var/lib/cadastre/master/identity.properties
unrecorded=/var/lib/cadastre/unrecorded-format
account=/var/run/secrets/kubernetes.io/serviceaccount

setting() { cat "/bootstrap/$1" 2>/dev/null || true; }
offline() { setting offline | tr ', ' '\n' | grep -qxF "$POD_NAME"; }
is_recorded() { grep -qs "^$1/" "/formats/$POD_NAME"; } # cluster id

formats_api() { # options of curl...
  [ -e $account/token ] || return 1
  host=${KUBERNETES_SERVICE_HOST:-}
  case $host in *:*) host="[$host]" ;; esac
  curl -fsS --max-time 10 --noproxy '*' --cacert $account/ca.crt -H "Authorization: Bearer $(cat $account/token)" "$@" \
    "https://$host:${KUBERNETES_SERVICE_PORT:-443}/api/v1/namespaces/$(cat $account/namespace)/configmaps/$RELEASE-formats?pretty=true"
}

# Prints the cluster id if this is the pod's first start.
new_cluster_id() {
  id=$(setting cluster-id | tr '[:upper:]' '[:lower:]')
  others=$(grep -hs "^$id" /formats/* || true)
  if [ -z "$id" ] && [ ! -e "/formats/$POD_NAME" ]; then
    id=$(formats_api | sed -n 's/^    "uid": "\(.*\)",$/\1/p')
    [ -n "$id" ] || { echo "The first start needs the Kubernetes API, or a cluster-id in $RELEASE-bootstrap" >&2 && return 1; }
  fi
  is_recorded "$id" || printf %s "$others" | grep -qvxF "$id/$REPLICAS" || echo "$id"
}

echo "cadastre.master.name=$POD_NAME" >"$CADASTRE_CONF"
sed '/^cadastre.master.name/d' /etc/cadastre/cadastre-site.properties >>"$CADASTRE_CONF"
trap 'exit 143' TERM
if offline; then echo "$POD_NAME is offline until $RELEASE-bootstrap no longer lists it"; fi
while offline; do sleep 1; done

if [ -e $identity ]; then
  echo "The storage of $POD_NAME is already formatted"
elif [ "$(setting lost-disk)" = "$POD_NAME" ] || [ "$(setting new-master)" = "$POD_NAME" ]; then
  cadastre journal format --yes --join "$(setting join)"
else
  id=$(new_cluster_id)
  if [ -z "$id" ]; then
    echo "The storage of $POD_NAME is empty, but $RELEASE-formats shows that its cluster exists. See docs/operating/kubernetes.md."
    exit
  fi
  touch $unrecorded
  cadastre journal format --yes --cluster-id "$id"
fi

id=$(sed -n 's/^cluster-id=//p' $identity)
if ! is_recorded "$id"; then
  if [ -e $unrecorded ]; then members=$REPLICAS; else members=other; fi
  # Only an automatic format depends on the record, so only then must a failure stop the pod.
  formats_api -o /dev/null -X PATCH -H 'Content-Type: application/merge-patch+json' -d "{\"data\": {\"$POD_NAME\": \"$id/$members\"}}" ||
    [ "$members" = other ] || [ -n "$(setting cluster-id)" ]
fi
rm -f $unrecorded
