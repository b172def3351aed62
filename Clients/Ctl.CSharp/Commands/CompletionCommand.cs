using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

/// <summary><c>completion</c>: prints a script for a shell, which calls kvctl to get the possible next words.</summary>
internal sealed class CompletionCommand : CtlCommand
{
    private const string Bash = """
        _kvctl() {
            local line=${COMP_LINE:0:COMP_POINT} word words=()
            read -ra words <<<"$line"
            [[ $line != *[[:space:]] ]] || words+=("")
            local current=${words[${#words[@]}-1]}
            # Bash replaces only what follows the last = or : of a word.
            local kept=${current%"${current##*[=:]}"}
            COMPREPLY=()
            while IFS=$'\t' read -r word _; do
                COMPREPLY+=("$(printf %q "${word#"$kept"}")")
            done < <("$1" __complete "${words[@]:1}" 2>/dev/null)
        }
        complete -o default -F _kvctl kvctl etcdctl
        """;

    private const string Zsh = """
        #compdef kvctl etcdctl
        _kvctl() {
            local -a found
            found=("${(@f)$(kvctl __complete "${(@)words[2,CURRENT]}" 2>/dev/null | sed -e 's/:/\\:/g' -e $'s/\t/:/')}")
            _describe kvctl found || _files
        }
        if [ "$funcstack[1]" = _kvctl ]; then _kvctl; else compdef _kvctl kvctl etcdctl; fi
        """;

    private const string Fish = """
        for name in kvctl etcdctl
            complete -c $name -f -a '(kvctl __complete (commandline -opc)[2..] (commandline -ct) 2>/dev/null)'
        end
        """;

    private const string PowerShell = """
        Register-ArgumentCompleter -Native -CommandName kvctl, etcdctl -ScriptBlock {
            param($word, $line, $position)
            $words = @($line.CommandElements | Select-Object -Skip 1 | Where-Object { $_.Extent.EndOffset -lt $position } | ForEach-Object { "$_" })
            # Before PowerShell 7.3, an empty argument needs quotes.
            $last = if ($word -or $PSVersionTable.PSVersion -ge [version] '7.3') { "$word" } else { '""' }
            kvctl __complete @words $last 2>$null | ForEach-Object {
                $name, $help = $_ -split "`t", 2
                $text = if ($name -match '^[\w./:=+-]+$') { $name } else { "'$($name.Replace("'", "''"))'" }
                [System.Management.Automation.CompletionResult]::new($text, $name, 'ParameterValue', $(if ($help) { $help } else { $name }))
            }
        }
        """;

    private readonly Flag<bool> _noDescriptions = Flag.Switch("no-descriptions", "Ignored; accepted for compatibility.");

    public CompletionCommand(string shell)
        : base(shell, $"Prints the completion script for {shell}.") => Add(_noDescriptions);

    public override IReadOnlyList<OutputFormat> Missing => [];

    public override string Details => Name switch
    {
        "bash" => "For this session: source <(kvctl completion bash)\nFor all: kvctl completion bash > /etc/bash_completion.d/kvctl",
        "zsh" => "For this session: source <(kvctl completion zsh)\nFor all: kvctl completion zsh > \"${fpath[1]}/_kvctl\"",
        "fish" => "For this session: kvctl completion fish | source\nFor all: kvctl completion fish > ~/.config/fish/completions/kvctl.fish",
        _ => "For this session: kvctl completion powershell | Out-String | Invoke-Expression\nFor all, add this line to $PROFILE.",
    };

    public override Task RunAsync(Invocation run)
    {
        run.Output.Line(Name switch
        {
            "bash" => Bash,
            "zsh" => Zsh,
            "fish" => Fish,
            _ => PowerShell,
        });
        return Task.CompletedTask;
    }
}
