// Tests the prompts of Remove-KvKey and Restore-KvKey, which need a scripted host. tests/EndToEnd/Pester
// covers the rest.

using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

[Collection(NodeFixture.Name)]
public sealed class PromptTests(NodeFixture cluster)
{
    [Fact]
    public void Removing_many_asks_unless_it_was_answered()
    {
        using var shell = cluster.Connect();
        shell.Run("1..4 | ForEach-Object { Set-KvKey \"kc/ask/$_\" $_ }").WithoutErrors();
        var asked = shell.Host.Console.Questions;
        shell.Run("Remove-KvKey kc/ask/1").WithoutErrors();
        Assert.Empty(asked);

        shell.Run("Remove-KvKey kc/ask/ -Prefix").WithoutErrors();
        Assert.Contains("3 keys", Assert.Single(asked));
        Assert.Equal(3, shell.Run("Get-KvKey kc/ask/ -Prefix -CountOnly").Single<long>());

        shell.Host.Console.Answer = "Yes";
        shell.Run("Remove-KvKey kc/ask/?").WithoutErrors();
        Assert.Equal(2, asked.Count);
        Assert.Equal(0, shell.Run("Get-KvKey kc/ask/ -Prefix -CountOnly").Single<long>());

        shell.Run("Set-KvKey kc/ask/5 x; Remove-KvKey kc/ask/ -Prefix -Confirm:$false").WithoutErrors();
        Assert.Equal(2, asked.Count);
        Assert.Equal(0, shell.Run("Get-KvKey kc/ask/ -Prefix -CountOnly").Single<long>());
    }

    [Fact]
    public void The_prompt_shows_the_differences_and_a_change_during_it_is_not_overwritten()
    {
        using var shell = cluster.Connect();
        using var other = cluster.Connect();
        var revision = shell.Run("Set-KvKey undo/a 1; (Set-KvKey undo/b 1 -PassThru).ModRevision").WithoutErrors().Single<long>();
        shell.Run("Set-KvKey undo/a 2; Remove-KvKey undo/b; Set-KvKey undo/c 2").WithoutErrors();

        Assert.Empty(shell.Run("Restore-KvKey undo/ -Revision $a -PassThru", revision).WithoutErrors().Output);
        var question = Assert.Single(shell.Host.Console.Questions);
        Assert.StartsWith("Changed undo/a: 2 -> 1\nAdded undo/b: 1\nRemoved undo/c: 2\nChange keys of ", question, StringComparison.Ordinal);
        Assert.EndsWith("1 added, 1 changed, 1 removed?", question, StringComparison.Ordinal);

        shell.Host.Console.Answer = "Yes";
        shell.Host.Console.Prompted = () => other.Run("Set-KvKey undo/a 3").WithoutErrors();
        Assert.Equal(KvErrorId.Conflict, shell.Run("Restore-KvKey undo/ -Revision $a", revision).ErrorId);
        shell.Host.Console.Prompted = static () => { };
        Assert.Equal(["3", "2"], shell.Run("Get-KvKey undo/ -Prefix | ForEach-Object Value").WithoutErrors().As<string>());
        shell.Run("Restore-KvKey undo/ -Revision $a", revision).WithoutErrors();
        Assert.Equal(["1", "1"], shell.Run("Get-KvKey undo/ -Prefix | ForEach-Object Value").WithoutErrors().As<string>());
    }
}
