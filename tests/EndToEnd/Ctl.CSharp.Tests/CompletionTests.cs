using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

[Collection(OneByOne.Name)]
[Trait("Needs", "linux")]
public sealed class CompletionTests(TwoStores servers)
{
    [Fact]
    public async Task Bash_completes_commands_values_and_keys()
    {
        await new Cli(servers.KvUrl).RunAsync("put", "color:dark red", "1");
        // Bash replaces only what follows the last = or : of a word.
        Assert.Equal("member\njson\ndark\\ red\n", await Command.RunAsync("bash", "-c", $$"""
            source <('{{Cli.Program}}' completion bash)
            for COMP_LINE in 'kvctl mem' 'kvctl get a --write-out=js' 'kvctl --endpoints={{servers.KvUrl}} --command-timeout=1m get color:'; do
              COMP_POINT=${#COMP_LINE}
              _kvctl '{{Cli.Program}}'
              printf '%s\n' "${COMPREPLY[@]}"
            done
            """));
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task Fish_completes_commands_and_values()
    {
        var output = await RunAsync("fish", """
            kvctl completion fish | source
            complete --do-complete 'kvctl mem'
            complete --do-complete 'etcdctl get a --write-out js'
            """);
        Assert.Matches("^member\t.+\njson\n$", output);
    }

    /// <summary>zsh completes only in a terminal, so this replaces the function that shows the candidates.</summary>
    [Fact]
    [Trait("Tier", "interop")]
    public async Task Zsh_completes_commands_and_keys()
    {
        await new Cli(servers.KvUrl).RunAsync("put", "shade:light blue", "1");
        var output = await RunAsync("zsh", $$"""
            autoload -U compinit && compinit -u -D
            source <(kvctl completion zsh)
            _describe() { print -rl -- "${(@P)2}" }
            words=(kvctl mem) CURRENT=2
            $_comps[kvctl]
            words=(etcdctl --endpoints={{servers.KvUrl}} --command-timeout=1m get shade) CURRENT=5
            $_comps[etcdctl]
            """);
        Assert.Matches(@"^member:.+\nshade\\:light blue\n$", output);
    }

    private static Task<string> RunAsync(string shell, string script) =>
        Command.RunAsync("env", $"PATH={AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}", shell, "-c", script);
}
