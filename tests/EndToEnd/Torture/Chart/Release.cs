using System.Diagnostics;
using System.Text.RegularExpressions;
using Checking;
using Etcdserverpb;
using Harness;
using Torture.Workload;
using Xunit;

namespace Torture.Chart;

/// <summary>The Helm release kv in one namespace: its pods, its clients and its commands.</summary>
internal sealed class Release : IDisposable
{
    /// <summary>Lets five members and three strangers fit on one small machine, and shortens joins.</summary>
    public const string SmallMachine = "--set oneMemberPerMachine=false"
        + " --set resources.requests.cpu=200m,resources.requests.memory=256Mi"
        + " --set 'extraEnv[0].name=ETCD_JOIN_SETTLE_TIME,extraEnv[0].value=1s'";

    public static readonly string[] Names = ["kv-0", "kv-1", "kv-2", "kv-3", "kv-4"];

    private readonly ITestOutputHelper _output;

    public Release(Workspace shell, ITestOutputHelper output)
    {
        _output = output;
        Shell = shell;
        Pods = new PodMonitor(shell);
        Clients = new ServiceClients(shell, Pods);
        Endpoints = [.. Names.Select(name => new Endpoint(name, Clients.To(name, "root")))];
    }

    public Workspace Shell { get; }

    public PodMonitor Pods { get; }

    public ServiceClients Clients { get; }

    /// <summary>A client for each of <see cref="Names"/>, with root's certificate.</summary>
    public Endpoint[] Endpoints { get; }

    /// <summary>Returns commands from docs/containers.md, with a shared volume for the bucket.</summary>
    /// <param name="heading">The heading above the commands.</param>
    /// <param name="block">The number of the block below the heading, from 1.</param>
    public static string Documented(string heading, int block = 1)
    {
        var page = File.ReadAllText($"{DocsPage.Repository}/docs/containers.md");
        var commands = page.Split($"### {heading}\n")[1].Split("```sh\n")[block].Split("```")[0];
        return Regex.Replace(commands, $"{Machine.Image}(?!:)", "$0:current")
            .Replace("s3://bucket/", "/backup/")
            .Replace("backup.credentialsSecret=", "backup.claim=backup,backup.keySecret=");
    }

    /// <summary>Returns the pods with the first names.</summary>
    public async Task<Pod[]> MembersAsync(int count)
    {
        var pods = await Pods.ListAsync();
        return [.. Names[..count].Select(name => pods.Single(pod => pod.Name == name))];
    }

    /// <summary>Asserts that exactly the first pods are members, and that all of them vote.</summary>
    public async Task<(string Name, ulong Id)[]> VotersAsync(int count)
    {
        var request = new MemberListRequest { Linearizable = true };
        var list = await Retry.CallAsync(
            end => Endpoints[0].Client.Cluster.MemberListAsync(request, deadline: end),
            "the members are listed");
        Assert.DoesNotContain(list.Members, member => member.IsLearner);
        Assert.Equal(Names[..count], list.Members.Select(member => member.Name).Order());
        return [.. list.Members.Select(member => (member.Name, member.ID)).Order()];
    }

    /// <summary>Runs an operation under load, and checks all results of the clients.</summary>
    /// <param name="members">The number of members at the end of the operation.</param>
    /// <param name="operation">The operation.</param>
    public async Task UnderLoadAsync(int members, Func<Task> operation)
    {
        var history = await CheckedLoad.RunAsync(Endpoints[..members], operation);
        var answered = history.Operations.Where(one => one.Outcome == Outcome.Ok).ToList();
        var puts = answered.Count(one => one.Request is Put);
        _output.WriteLine($"checked {answered.Count:n0} responses, {puts:n0} of them to puts");
    }

    /// <summary>Upgrades three members to the image with the tag new.</summary>
    public async Task UpgradeAsync()
    {
        var pods = await MembersAsync(3);
        await Shell.RunAsync(Documented("Upgrade"));
        Assert.Empty((await MembersAsync(3)).Intersect(pods));
    }

    public async Task StepAsync(string name, Func<Task> step)
    {
        var time = Stopwatch.StartNew();
        await step();
        _output.WriteLine($"{time.Elapsed.TotalSeconds,5:f1} s  {name}");
    }

    public void Dispose()
    {
        Array.ForEach(Endpoints, endpoint => endpoint.Client.Dispose());
        Pods.Dispose();
    }
}
