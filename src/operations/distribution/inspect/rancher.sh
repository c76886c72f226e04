#!/bin/sh
# Finds the data-dir of a server of k3s or RKE2, and links RECORD/data to it.
# Arguments: RECORD, the default directory, the default configuration file, the service, and the prefix of its variables.
. ./settings.sh
. ./unit.sh
record=$1 default=$2 prefix=$5
variable() { facts env | sed -n "s/^${prefix}_$1=//p" | tail -n 1; }

require_unit "$4" 'Install the server again, or run restore-plan with an --initial-cluster that leaves it out.'
config=$(variable CONFIG_FILE)
config=${config:-$(flag '(config|c)')}
config=${config:-$3}
data='' forced=''
for file in "$config" "$config".d/*.y*ml; do
  value=$(yaml_value data-dir "$file")
  data=${value:-$data}
  forced=$forced$(sed 's/#.*//' "$file" 2>/dev/null; echo ' ')
done
# The option reaches etcd through etcd-arg. Only the start of its value counts, and no value means true.
forced=$(printf '%s\n' "$forced" "$(facts arg)" | sed -nE 's/.*force-new-cluster(=([A-Za-z0-9]+))?.*/\2true/p' | tail -n 1)
refuse_forced_cluster "$forced" "Remove it from etcd-arg in $config, $config.d or the unit."

value=$(flag '(data-dir|d)')
value=${value% server}
data=${value:-$data}
value=$(variable DATA_DIR)
advice="Set RESTORE_DATA_DIR to the data-dir of $service."
if [ -n "${RESTORE_DATA_DIR-}" ]; then
  data=$RESTORE_DATA_DIR
else
  [ -z "$data" ] || [ -z "$value" ] || [ "${data%/}" = "${value%/}" ] || refuse "data-dir is $data, but ${prefix}_DATA_DIR is $value. $advice"
  data=${data:-${value:-$default}}
  [ -d "$data/server/db" ] || [ ! -d "$default/server/db" ] || refuse "data-dir is $data, but the database is in $default. $advice"
fi
case $data in *[\$\`]* | [!/]*) refuse "The data-dir $data is not a plain, absolute path. $advice" ;; esac

mkdir -p "$record" && ln -sfn "${data%/}" "$record/data" || exit
echo "Data in ${data%/}."
