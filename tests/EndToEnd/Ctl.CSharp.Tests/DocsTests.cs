using Harness;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

public sealed class DocsTests
{
    [Fact]
    public void Differences_from_etcdctl() => DocsPage.HasPart("kvctl.md", "differences from etcdctl", DocsPage.Table(
        ["", "etcdctl", "kvctl"], Differences.All.Select(one => new[] { one.What, one.Etcdctl, one.Kvctl })));
}
