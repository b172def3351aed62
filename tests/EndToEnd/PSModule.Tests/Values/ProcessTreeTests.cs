using System.Diagnostics;
using Kv.PowerShell.Local;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Values;

/// <summary>Tests the path that Windows PowerShell takes, with a stand-in for taskkill.
/// BlockPrograms.Tests.ps1 tests the real one on Windows.</summary>
public sealed class ProcessTreeTests
{
    [Fact]
    [Trait("Needs", "linux")]
    public void Taskkill_gets_the_tree_of_a_running_program_only()
    {
        var taskkill = FakeProgram.Create("echo \"$@\" >> \"$0.log\"; kill -KILL $2");
        using var program = Process.Start(FakeProgram.Create("exec sleep 600"));
        ProcessTree.KillWithTaskkill(program, taskkill);
        program.WaitForExit();
        ProcessTree.KillWithTaskkill(program, taskkill);
        Assert.Equal([$"/PID {program.Id} /T /F"], File.ReadAllLines(taskkill + ".log"));
    }
}
