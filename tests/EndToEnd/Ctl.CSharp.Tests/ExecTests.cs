using System.Text.RegularExpressions;
using Harness;
using Kv.Ctl.Exec;
using Xunit;

namespace Kv.Ctl.Tests;

[Collection(OneByOne.Name)]
[Trait("Needs", "linux")]
public sealed class ExecTests(TwoStores servers)
{
    private readonly Cli _ctl = new(servers.KvUrl);

    [Fact]
    public async Task The_recipe_passes_keys_and_arguments_unchanged_and_returns_the_exit_code()
    {
        await _ctl.RunAsync("put", "env/DB_HOST", "a b;$c");
        await _ctl.RunAsync("put", "env/", "ignored");
        var page = await File.ReadAllTextAsync(Path.Combine(DocsPage.Repository, "docs/recipes.md"));
        var recipe = Regex.Match(page, "^kvctl (exec .*) ./server (.*)$", RegexOptions.Multiline).Groups;
        string[] words = [recipe[2].Value, "", "a \"b\"", "--", "--help", "*"];

        var result = await KvCtl.TryAsync(
        [
            $"--endpoints={servers.KvUrl}", .. recipe[1].Value.Split(' '),
            "sh", "-c", "printf '<%s>' \"$DB_HOST\" \"$@\"; exit 3", "sh", .. words,
        ]);

        Assert.Equal(new(3, string.Concat(words.Prepend("a b;$c").Select(word => $"<{word}>")), ""), result);
    }

    [Fact]
    public async Task The_program_takes_the_place_of_kvctl_and_so_gets_its_signals()
    {
        await _ctl.RunAsync("put", "signals/A", "1");
        using var process = KvCtl.Begin(
            $"--endpoints={servers.KvUrl}", "exec", "--prefix=signals", "--",
            "sh", "-c", "trap 'exit 7' TERM; yes | head -1; echo $$; while :; do sleep 0.1; done");
        await process.StandardOutput.ReadLineAsync();
        Assert.Equal($"{process.Id}", await process.StandardOutput.ReadLineAsync());

        process.Terminate();

        await process.WaitForExitAsync().WaitAsync(Eventually.TimeLimit);
        // If the program inherited an ignored SIGPIPE, "yes" would report a broken pipe.
        var error = KvCtl.WithoutNotice(await process.StandardError.ReadToEndAsync());
        Assert.Equal((7, ""), (process.ExitCode, error));
    }

    [Fact]
    public async Task Every_allow_flag_counts()
    {
        await _ctl.RunAsync("put", "allowed/PYTHONPATH", "a");
        await _ctl.RunAsync("put", "allowed/NODE_OPTIONS", "b");

        var output = await KvCtl.RunAsync(
            $"--endpoints={servers.KvUrl}", "exec", "--prefix=allowed/", "--allow=PYTHONPATH",
            "--allow=NODE_OPTIONS", "--", "printenv", "PYTHONPATH", "NODE_OPTIONS");

        Assert.Equal("a\nb\n", output);
    }

    [Fact]
    public async Task The_program_does_not_start_without_keys_or_with_a_key_that_selects_code()
    {
        string[] exec = [$"--endpoints={servers.KvUrl}", "exec", "--prefix=unsafe/"];
        string[] program = ["--", "printenv", "PYTHONPATH"];
        Assert.Contains(
            "no keys", (await KvCtl.TryAsync([.. exec, .. program])).Error, StringComparison.Ordinal);
        await _ctl.RunAsync("put", "unsafe/PYTHONPATH", "/opt/lib");

        var refused = await KvCtl.TryAsync([.. exec, .. program]);

        Assert.Equal((1, ""), (refused.ExitCode, refused.Output));
        Assert.Contains("--allow PYTHONPATH", refused.Error, StringComparison.Ordinal);
        Assert.Equal("/opt/lib\n", await KvCtl.RunAsync([.. exec, "--allow=PYTHONPATH", .. program]));
    }

    [Fact]
    public async Task A_later_prefix_wins_and_nested_keys_become_sections()
    {
        await PutAsync("one,two/Db/Host=shared", "one,two/Db/Port=1", "own/Db/Host=own");
        await _ctl.RunAsync("lock", "own/deploy", "--owner=ci", "--ttl=3600");

        var result = await ExecAsync("--prefix=one,two --prefix=own/ -- env");

        var variables = result.Output.Split('\n').Where(line => Regex.IsMatch(line, "^(Db|deploy)_"));
        Assert.Equal(["Db__Host=own", "Db__Port=1"], variables.Order());
    }

    [Fact]
    public async Task A_later_list_replaces_the_earlier_one_and_a_later_item_replaces_only_itself()
    {
        await PutAsync("early/Hosts/0=dev1", "early/Hosts/1/Name=dev2", "early/Ports/0=1", "early/Ports/1=2");
        await PutAsync("late/Hosts/0=live", "late/Ports/1=3");

        var result = await ExecAsync("--prefix=early/ --prefix=late/ -- env");

        var variables = result.Output.Split('\n').Where(line => Regex.IsMatch(line, "^(Hosts|Ports)__"));
        Assert.Equal(["Hosts__0=live", "Ports__0=1", "Ports__1=3"], variables.Order());
    }

    [Fact]
    public async Task Later_items_with_a_gap_are_not_a_list_and_replace_only_themselves()
    {
        await PutAsync("whole/Codes/0=a", "whole/Codes/1=b", "gaps/Codes/0=c", "gaps/Codes/2=d");

        var result = await ExecAsync("--prefix=whole/ --prefix=gaps/ -- env");

        var variables = result.Output.Split('\n').Where(line => Regex.IsMatch(line, "^Codes__"));
        Assert.Equal(["Codes__0=c", "Codes__1=b", "Codes__2=d"], variables.Order());
    }

    [Fact]
    public async Task Flags_choose_the_separator_and_upper_case()
    {
        await PutAsync("upper/db/host=a");

        var result = await ExecAsync("--prefix=upper --separator=_ --upper-case -- printenv DB_HOST");

        Assert.Equal(new(0, "a\n", ""), result);
    }

    [Theory]
    [Trait("Tier", "extended")]
    [InlineData("c1/a/b=1 c1/a__b=2", "--prefix=c1", "'c1/a/b' and 'c1/a__b' would both set")]
    [InlineData("c2/a=1 c2/A=2", "--prefix=c2 --upper-case", "'c2/A' and 'c2/a' would both set")]
    [InlineData("c3/db/a=1 c4/Db:A=2", "--prefix=c3 --prefix=c4", "'Db:A' in c4/ and 'db/a' in c3/")]
    [InlineData("c7/l/0=1 c7/l/1=1 c8/l__0=2", "--prefix=c7 --prefix=c8", "would mix two lists")]
    [InlineData("c9/api-key=1", "--prefix=c9 --separator=_ --upper-case", "gives API_KEY")]
    [InlineData("c5/a=1", "--prefix=typo --prefix=c5", "no keys below typo/")]
    [InlineData("c6/ld/preload=1", "--prefix=c6 --separator=_ --upper-case", "--allow LD_PRELOAD")]
    public async Task The_program_does_not_start_with_doubtful_keys(string keys, string flags, string reason)
    {
        await PutAsync(keys.Split(' '));

        var result = await ExecAsync($"{flags} -- echo started");

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task The_longest_value_of_the_system_arrives_and_a_longer_one_is_refused_with_its_key()
    {
        var longest = new string('x', (32 * Environment.SystemPageSize) - "A=\0".Length);
        await KvCtl.TryWithInputAsync(longest, $"--endpoints={servers.KvUrl}", "put", "fits/A");
        await KvCtl.TryWithInputAsync(longest + "x", $"--endpoints={servers.KvUrl}", "put", "long/A");

        var refused = await ExecAsync("--prefix=long -- printenv A");
        var overridden = await ExecAsync("--prefix=long --prefix=fits -- printenv A");

        Assert.Contains("the key long/A is too long", refused.Error, StringComparison.Ordinal);
        Assert.Equal(new(0, longest + "\n", ""), overridden);
    }

    [Theory]
    [InlineData("--prefix=login/", "")]
    [InlineData("--prefix=login/ --watch", "")]
    [InlineData("--prefix=login/ --inherit-login", "ours")]
    [InlineData("--prefix=login/ --prefix=own-login/", "theirs")]
    public async Task The_program_inherits_the_password_only_on_request(string flags, string password)
    {
        await PutAsync("login/A=1", "own-login/ETCDCTL_PASSWORD=theirs");
        Dictionary<string, string> environment = new() { ["ETCDCTL_PASSWORD"] = "ours" };
        string[] program = ["--", "sh", "-c", "printf %s \"$ETCDCTL_PASSWORD\""];

        var result = await KvCtl.TryAsync(
            environment, [$"--endpoints={servers.KvUrl}", "exec", .. flags.Split(' '), .. program]);

        Assert.Equal(new(0, password, ""), result);
    }

    [Theory]
    [InlineData("ETCDCTL_USER=anna:a:b ETCDCTL_USERNAME=bob:c", "", "ETCDCTL_USER=anna ETCDCTL_USERNAME=bob")]
    [InlineData("ETCDCTL_AUTH_JWT_TOKEN=t ETCDCTL_ENDPOINTS=a:1", "", "ETCDCTL_ENDPOINTS=a:1")]
    [InlineData("A=t B=t C=1 ETCDCTL_IDENTITY=env:B", "env:A", "C=1 ETCDCTL_IDENTITY=env:B")]
    public void Each_form_of_a_login_is_removed(string inherited, string identity, string rest)
    {
        var environment = inherited.Split(' ').Select(one => one.Split('='))
            .ToDictionary(one => one[0], string? (one) => one[1]);

        foreach (var (name, value) in LoginVariables.Removal(environment.GetValueOrDefault, identity))
        {
            environment[name] = value;
        }

        var kept = environment.Where(one => one.Value is not null);
        Assert.Equal(rest.Split(' '), kept.Select(one => $"{one.Key}={one.Value}").Order());
    }

    [Theory]
    [InlineData("PATH", "x", "which code runs")]
    [InlineData("Path", "x", "which code runs")]
    [InlineData("LD_PRELOAD", "x", "which code runs")]
    [InlineData("DOTNET_STARTUP_HOOKS", "x", "which code runs")]
    [InlineData("_JAVA_OPTIONS", "x", "which code runs")]
    [InlineData("CATALINA_OPTS", "x", "which code runs")]
    [InlineData("ENV", "/tmp/script", "which code runs")]
    [InlineData("ENV", "$(id)", "which code runs")]
    [InlineData("NODE_TLS_REJECT_UNAUTHORIZED", "0", "--allow NODE_TLS_REJECT_UNAUTHORIZED")]
    [InlineData("SSL_CERT_FILE", "x", "whether TLS protects")]
    [InlineData("A", "x\0y", "not text")]
    public void A_key_is_refused(string name, string value, string reason) =>
        Assert.Contains(reason, VariableRules.FindProblem(name, value, ["OTHER"]), StringComparison.Ordinal);

    [Theory]
    [InlineData("DB_PATH")]
    [InlineData("ENV")]
    [InlineData("DOTNET_ENVIRONMENT")]
    [InlineData("ConnectionStrings__kv")]
    public void An_ordinary_setting_is_accepted(string name) =>
        Assert.Null(VariableRules.FindProblem(name, "production", []));

    private async Task PutAsync(params string[] keys)
    {
        foreach (var key in keys)
        {
            await _ctl.RunAsync(["put", .. key.Split('=', 2)]);
        }
    }

    private Task<CommandResult> ExecAsync(string arguments) =>
        KvCtl.TryAsync([$"--endpoints={servers.KvUrl}", "exec", .. arguments.Split(' ')]);
}
