#!/usr/bin/env bash
# Signs the programs, libraries and PowerShell files in the .zip and .nupkg files of a release with Authenticode. Then it writes
# SHA256SUMS again, and signs that file too, which covers the archives for Linux and macOS. Needs Linux, and the tools from
# scripts/dev/install.sh signing. If it fails, the release is unchanged.
# usage: sign-release.sh --certificate FILE [--password-file FILE] [--timestamp URL] FOLDER|--check
#   --certificate    a code signing certificate with its private key and its intermediate authorities, as PFX or PEM
#   --password-file  a file whose first line is the password of the private key
#   --timestamp      an RFC 3161 timestamp server. Without one, the signatures expire with the certificate
#   --check          only check the certificate, the password, the tools and the timestamp server
set -euo pipefail
usage() { sed -n '5,9s/^# //p' "$0" >&2; exit 2; }
fail() { echo "sign-release.sh: $1" >&2; exit 1; }
certificate='' password_file='' timestamp=() folder=''
while [ $# -gt 1 ]; do
  case $1 in
    --certificate) certificate=$2 ;;
    --password-file) password_file=$2 ;;
    --timestamp) timestamp=(-ts "$2") ;;
    *) usage ;;
  esac
  shift 2
done
[[ $# = 1 && -n $certificate && ($1 = --check || $1 != -*) ]] || usage
folder=$1
PATH=$(cd "$(dirname "$0")/.." && pwd)/artifacts/signing/usr/bin:$PATH
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

check_tools() {
  local tool remedy='on Debian or Ubuntu, run scripts/dev/install.sh signing'
  for tool in openssl osslsigncode unzip zip; do
    command -v $tool >/dev/null || fail "install $tool first; $remedy"
  done
  [[ $(osslsigncode --version 2>&1 || true) != *'osslsigncode 2.'[0-7][,.\ ]* ]] ||
    fail "osslsigncode signs PowerShell files only since version 2.8; $remedy"
}

# Windows PowerShell writes files as UTF-16, and editors may add a byte order mark and CRLF.
read_password() {
  local encoding=UTF-8
  case $(head -c 2 "$password_file" | od -An -tx1) in *'ff fe' | *'fe ff') encoding=UTF-16 ;; esac
  iconv -f $encoding -t UTF-8 "$password_file" | LC_ALL=C sed -n '1 { s/^\xef\xbb\xbf//; s/\r$//; p }'
}

# Passwords reach other programs only through their standard input, because all users can see command lines.
with_password() { printf '%s\n' "$password" | "$@"; }

# Windows exports PFX files with ciphers that OpenSSL reads only with -legacy.
read_pfx() { # options...
  local command=(openssl pkcs12 -in "$certificate" -passin stdin "$@")
  with_password "${command[@]}" 2>/dev/null || with_password "${command[@]}" -legacy 2>/dev/null
}

read_key() {
  if [ "$format" = PFX ]; then read_pfx -nocerts -nodes; else with_password openssl pkey -in "$certificate" -passin stdin; fi
}

# Writes signer.crt, chain.crt and signer.key. The key is encrypted with a password that exists only in this process.
load_certificate() {
  local file format=PFX key
  # release.sh runs this script twice, and the second run would find a pipe empty.
  for file in "$certificate" ${password_file:+"$password_file"}; do
    [[ -f $file && -r $file ]] || fail "$file is not a readable file"
  done
  password=''
  [ -z "$password_file" ] || password=$(read_password) || fail "$password_file must be UTF-8 or UTF-16"
  ! grep -qa -e '-----BEGIN ' "$certificate" || format=PEM
  key=$(read_key 2>/dev/null) && [ -n "$key" ] ||
    fail "cannot read a private key from $certificate. It must be a PFX or PEM file with the key; check --password-file"
  if [ $format = PFX ]; then read_pfx -nokeys; else tr -d '\r' <"$certificate"; fi |
    LC_ALL=C sed -n 's/^\xef\xbb\xbf//; /^-----BEGIN CERTIFICATE-----/,/^-----END CERTIFICATE-----/p' >"$work/all.crt"

  password=$(openssl rand -hex 32)
  printf '%s\n' "$key" | openssl pkey -aes256 -passout fd:3 -out "$work/signer.key" 3< <(echo "$password")
  find_signer "$(printf '%s\n' "$key" | openssl pkey -pubout)"
}

# A file can list its certificates in any order.
find_signer() { # public key
  local part
  awk -v folder="$work" '/BEGIN/ { count++ } { print >(folder "/" count ".part") }' "$work/all.crt"
  : >"$work/chain.crt"
  for part in "$work"/*.part; do
    [ -e "$part" ] || continue
    if [ "$(openssl x509 -in "$part" -noout -pubkey)" = "$1" ]; then
      cp "$part" "$work/signer.crt"
    else
      cat "$part" >>"$work/chain.crt"
    fi
  done
  [ -e "$work/signer.crt" ] || fail "$certificate has no certificate that belongs to its private key"
  cat "$work/signer.crt" "$work/chain.crt" >"$work/all.crt"
}

# osslsigncode would sign with these certificates, but Windows would reject the signatures.
check_certificate() {
  local show=(openssl x509 -in "$work/signer.crt" -noout) start end
  start=$("${show[@]}" -startdate) end=$("${show[@]}" -enddate)
  (($(date -d "${start#*=}" +%s) <= $(date +%s))) || fail "the certificate is not valid until ${start#*=}"
  "${show[@]}" -checkend 0 >/dev/null || fail "the certificate expired on ${end#*=}"
  [[ $("${show[@]}" -ext extendedKeyUsage 2>&1) == *'Code Signing'* ]] ||
    fail "the certificate is not for code signing: its extended key usage must include Code Signing"
}

sign_file() { # file
  # osslsigncode recognizes a script by its extension.
  local signed=$work/signed.${1##*.} status=0
  rm -f "$signed"
  with_password timeout 120 osslsigncode sign -certs "$work/all.crt" -key "$work/signer.key" -readpass - -h sha256 \
    "${timestamp[@]}" -in "$1" -out "$signed" >"$work/log" 2>&1 || status=$?
  [ $status != 124 ] || fail "signing ${1##*/} timed out after two minutes; check the timestamp server"
  [ $status = 0 ] || fail "cannot sign ${1##*/}: $(cat "$work/log")"
  cat "$signed" >"$1"
}

# Libraries of other publishers keep their signatures.
needs_signature() { # file
  case ${1##*/} in
    *.ps1 | *.psm1 | *.psd1 | *.ps1xml | Kv.*dll | kvnode*.dll | kvctl.dll | kvnode.exe | kvctl.exe | etcdctl.exe) ;;
    *.dll | *.exe) rm -f "$work/signature"; ! osslsigncode extract-signature -in "$1" -out "$work/signature" &>/dev/null ;;
    *) return 1 ;;
  esac
}

# Replacing only the signed entries keeps the permissions of the others.
sign_archive() { # archive
  local file signed=()
  unzip -q "$1" -d "$work/files"
  while IFS= read -r -d '' file; do
    needs_signature "$file" || continue
    sign_file "$file"
    signed+=("${file#"$work/files/"}")
  done < <(find "$work/files" -type f -print0)
  [ ${#signed[@]} = 0 ] || (cd "$work/files" && zip -q -X -nw "$1" "${signed[@]}")
  rm -r "$work/files"
  echo "signed ${#signed[@]} files in ${1##*/}"
}

# The folder may have only some files of the release. A file that is damaged or foreign must not get a signature.
copy_release() {
  local file sum
  [ -f "$folder/SHA256SUMS" ] || fail "$folder has no SHA256SUMS; specify the folder of a release"
  mkdir "$work/release"
  for file in "$folder"/*; do
    [[ -f $file && ${file##*/} != SHA256SUMS* ]] || continue
    cp "$file" "$work/release"
    sum=$(cd "$work/release" && sha256sum -- "${file##*/}")
    grep -qxF "$sum" "$folder/SHA256SUMS" || fail "$file does not match SHA256SUMS; download it again, or move it to another folder"
  done
  compgen -G "$work/release/*" >/dev/null || fail "$folder has no files of a release"
}

sign_checksums() {
  local chain=()
  [ ! -s "$work/chain.crt" ] || chain=(-certfile "$work/chain.crt")
  (cd "$work/release" && sha256sum -- *) >"$work/SHA256SUMS"
  mv "$work/SHA256SUMS" "$work/release"
  with_password openssl cms -sign -binary -md sha256 -signer "$work/signer.crt" "${chain[@]}" -inkey "$work/signer.key" \
    -passin stdin -in "$work/release/SHA256SUMS" -outform DER -out "$work/release/SHA256SUMS.p7s"
}

check_tools
load_certificate
check_certificate
if [ "$folder" = --check ]; then
  echo '# A test.' >"$work/test.ps1"
  sign_file "$work/test.ps1"
  exit
fi

copy_release
for archive in "$work"/release/*; do
  case $archive in *.zip | *.nupkg) sign_archive "$archive" ;; esac
done
sign_checksums
mv -f "$work"/release/* "$folder"
echo "signed the release in $folder: $(openssl x509 -in "$work/signer.crt" -noout -subject)"
