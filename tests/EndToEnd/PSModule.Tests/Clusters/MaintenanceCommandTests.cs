// Tests the cmdlets for alarms and hashes with fake servers.

using Kv.PowerShell.Model;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Clusters;

public sealed class MaintenanceCommandTests
{
    [Fact]
    public async Task Alarms_are_listed_and_cleared()
    {
        await using var gateway = new FakeGateway(static r => r.Path switch
        {
            "/v3/maintenance/alarm" => FakeReply.Json($"{{{FakeGateway.Header},\"alarms\":[{{\"memberID\":\"2\",\"alarm\":\"NOSPACE\"}}]}}"),
            "/v3/cluster/member/list" => FakeReply.Json($"{{{FakeGateway.Header},\"members\":[{{\"ID\":\"2\",\"name\":\"n1\"}}]}}"),
            _ => FakeGateway.Healthy(r),
        });
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        Assert.Equal("NOSPACE of n1", shell.Run("Get-KvAlarm").WithoutErrors().Single<KvAlarm>().ToString());
        shell.Run("Clear-KvAlarm -WhatIf").WithoutErrors();
        Assert.DoesNotContain(gateway.Requests, static r => r.Body.Contains("DEACTIVATE", StringComparison.Ordinal));
        shell.Run("Get-KvAlarm | Clear-KvAlarm").WithoutErrors();
        var sent = Assert.Single(gateway.Requests, static r => r.Body.Contains("DEACTIVATE", StringComparison.Ordinal));
        Assert.Equal("{\"memberID\":\"2\",\"alarm\":\"NOSPACE\",\"action\":\"DEACTIVATE\"}", sent.Body);
    }

    [Fact]
    public async Task Older_servers_are_asked_as_they_understand_it()
    {
        var url = string.Empty;
        await using var gateway = new FakeGateway(r => r.Path switch
        {
            "/v3/maintenance/hashkv" or "/v3/auth/status" => new FakeReply { Status = 404, Body = "Not Found" },
            "/v3/auth/authenticate" => FakeReply.Error(400, 9, "etcdserver: authentication is not enabled"),
            "/v3/maintenance/hash" => FakeReply.Json($"{{{FakeGateway.Header},\"hash\":255,\"compact_revision\":\"3\"}}"),
            "/v3/cluster/member/list" => FakeReply.Json($"{{{FakeGateway.Header},\"members\":[{{\"ID\":\"2\",\"name\":\"n1\",\"clientURLs\":[\"{url}\"]}}]}}"),
            _ => FakeGateway.Healthy(r),
        });
        url = gateway.Url;
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        var hash = shell.Run("Get-KvHash").WithoutErrors().Single<KvHash>();
        Assert.Equal(("000000ff", 5L, 3L), (hash.HexHash, hash.Revision, hash.CompactRevision));
        Assert.False(shell.Run("Get-KvAuthentication").WithoutErrors().Single<KvAuthentication>().IsEnabled);
    }
}
