#include "ctl/shell/completion_script.hpp"

namespace etcdmon::ctl {

namespace {

// bash also splits words at "=" and ":", and expects only the part after them.
constexpr std::string_view kBash = R"sh(_etcd_monitor() {
  local line=${COMP_LINE:0:COMP_POINT} current=${COMP_WORDS[COMP_CWORD]} IFS=$'\n'
  local word=${line##*[[:space:]]}
  [[ $current == [=:] ]] && current=
  COMPREPLY=($("${COMP_WORDS[0]}" complete "$line" 2>/dev/null))
  [[ ${#COMPREPLY[@]} -gt 0 ]] || return 0
  COMPREPLY=("${COMPREPLY[@]#"${word%"$current"}"}")
  [[ ${COMPREPLY[0]} != *= ]] || compopt -o nospace
}
complete -o default -F _etcd_monitor etcd-monitor
)sh";
constexpr std::string_view kZsh = R"sh(#compdef etcd-monitor
_etcd_monitor() {
  local -a found
  found=(${(f)"$("${words[1]}" complete "${(j: :)words[1,CURRENT]}" 2>/dev/null)"})
  (( $#found )) || { _files; return }
  compadd -S '' -- ${(M)found:#*=}
  compadd -- ${found:#*=}
}
compdef _etcd_monitor etcd-monitor
# zsh runs the whole file, as the function _etcd-monitor, when it completes the command for the first time.
[[ ${funcstack[1]} != _etcd-monitor ]] || _etcd_monitor "$@"
)sh";
constexpr std::string_view kFish = R"sh(function __etcd_monitor
  set -l found (etcd-monitor complete (commandline -cp) 2>/dev/null)
  if set -q found[1]
    printf '%s\n' $found
  else
    __fish_complete_path (commandline -ct)
  end
end
complete -c etcd-monitor -f -a '(__etcd_monitor)'
)sh";

}  // namespace

std::optional<std::string_view> completion_script(std::string_view shell) {
  if (shell == "bash") return kBash;
  if (shell == "zsh") return kZsh;
  if (shell == "fish") return kFish;
  return std::nullopt;
}

}  // namespace etcdmon::ctl
