namespace Kv.ClientSimulation;

/// <summary>Reads a range in pages, which together must show one revision of one cluster.</summary>
internal sealed class PageReader(SimClient client) : Caller(client)
{
    protected override async Task StepAsync()
    {
        var limit = Chance.Percent(25) ? Chance.Between(1, World.Setup.Keys) : 0;
        var range = new RangeRequest { Key = World.Data.Key, RangeEnd = World.Data.End, Limit = limit };
        var pager = new RangePager(Core, range);
        List<KeyValue> rows = [];
        while (await pager.NextAsync(default) is { } page)
        {
            rows.AddRange(page);
            await SleepAsync(0, 800);
        }

        var stored = World.ClusterOf(pager.Header!.ClusterId).Store.Read(World.Data, pager.Revision);
        if (!rows.SequenceEqual(limit > 0 ? stored.Take(limit) : stored))
        {
            World.Loop.Fail("one-revision", $"{this} got {Describe.Rows(rows)} at {pager.Revision}");
        }
    }

    protected override bool Expects(Failure failure) => base.Expects(failure) || World.ExplainsLoss(failure);
}
