using Harness;
using Xunit;

namespace ServerTests.Scripts;

/// <summary>Tests when build.sh and the Windows part of build.ps1 build. Each line must succeed. fake-repository.sh defines
/// <c>build</c>, and has run it once.</summary>
[Trait("Tier", "faults")]
[Trait("Needs", "linux")]
public sealed class BuildTests
{
    public static TheoryData<string> Kinds { get; } = ["sh", "windows"];

    [Theory]
    [MemberData(nameof(Kinds))]
    public Task A_current_build_prints_and_writes_nothing(string kind) => RunAsync(kind, """
        mkdir Node.CSharp/obj
        ln -s nowhere 'Node.CSharp/.#unsaved.cs'
        touch Node.CSharp/kvnode Node.CSharp/obj/cache README.md
        before=$(find . -printf '%p %C@\n')
        build 2>&1 | diff - /dev/null
        test "$before" = "$(find . -printf '%p %C@\n')"
        """);

    [Theory]
    [MemberData(nameof(Kinds))]
    public Task Backdated_and_deleted_files_cause_a_build(string kind) => RunAsync(kind, """
        echo changed >PSModule/extra
        touch -t 200001010000 PSModule/extra artifacts/Kv/mine
        build
        grep changed artifacts/Kv/extra
        test PSModule/extra -nt artifacts/Kv/mine
        rm PSModule/extra
        build
        test ! -e artifacts/Kv/extra
        rm artifacts/Kv/Kv.psd1
        build
        ls artifacts/Kv/Kv.psd1 artifacts/Kv/mine
        """);

    [Theory]
    [MemberData(nameof(Kinds))]
    [InlineData("macos")]
    public Task After_a_failed_build_one_of_two_concurrent_calls_builds(string kind) => RunAsync(kind, """
        touch Core.FSharp/new
        FAIL=PSModule build && exit 1
        rm Core.FSharp/new
        { build & build; wait $!; } | grep -c ^built | grep -x 1
        """);

    [Fact]
    public Task A_node_runs_from_the_current_sources_or_not_at_all() => RunAsync("sh", """
        echo 'echo second' >>Node.CSharp/kvnode
        for project in Core.FSharp Clients/Ctl.CSharp Node.CSharp PSModule; do FAIL=$project scripts/run-node.sh && exit 1; done
        scripts/run-node.sh | grep second
        """);

    [Fact]
    public Task A_failed_native_build_of_kvctl_is_reported() => RunAsync("sh", """
        rm -r artifacts
        STRICT_BUILD=1 FAIL=PublishAot build && exit 1
        FAIL=PublishAot build 2>&1 | grep 'native build of kvctl failed'
        test -e artifacts/kvnode/kvctl
        """);

    [Fact]
    public Task The_quick_start_leaves_the_native_kvctl_to_a_full_build() => RunAsync("sh", """
        rm -r artifacts
        STRICT_BUILD=1 FAIL=PublishAot scripts/run-node.sh 2>&1 | grep -c ': done' | grep -x 4
        scripts/run-node.sh 2>&1 | diff - <(echo first)
        build | grep ^built
        scripts/run-node.sh 2>&1 | diff - <(echo first)
        """);

    private static async Task RunAsync(string kind, string commands)
    {
        var result = await Command.TryAsync(Path.Combine(DocsPage.Repository, "tests/EndToEnd/Server.Tests/Scripts/fake-repository.sh"), kind, commands);
        Assert.True(result.ExitCode == 0, result.Error + result.Output);
    }
}
