# Sourced by scripts that download packages of a Debian release.
keyring=/usr/share/keyrings/debian-archive-keyring.gpg

# Prints the address of this machine's mirror of an archive, or Debian's own address.
debian_mirror() { # label of the archive, path at deb.debian.org
  apt-get indextargets --format '$(SITE) $(LABEL)' 'Created-By: Packages' |
    awk -v label="$1" -v site="http://deb.debian.org/$2" '!found && $2 == label { site = $1; found = 1 } END { print site }'
}

# Runs apt-get in a folder that has a sources.list. A separate state leaves the machine's configuration unchanged.
apt_in() ( # folder, arguments...
  cd "$1" && mkdir -p lists/partial cache/archives/partial state && touch state/status &&
    apt-get -qq -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=/dev/null -o Dir::State="$PWD/state" \
      -o Dir::State::Lists="$PWD/lists" -o Dir::State::status="$PWD/state/status" -o Dir::Cache="$PWD/cache" \
      -o APT::Sandbox::User=root "${@:2}"
)
