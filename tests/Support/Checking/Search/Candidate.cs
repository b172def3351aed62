using Checking.Model;

namespace Checking.Search;

/// <summary>A possible cause of a revision without a response: an operation of unknown outcome, or the end of a
/// lease.</summary>
/// <param name="Index">Position among all candidates.</param>
/// <param name="Operation">The operation; null for the end of a lease.</param>
/// <param name="Lease">The lease that ends; 0 for an operation.</param>
/// <param name="FirstRevision">The first revision it may have made: earlier ones were seen before its call.</param>
/// <param name="Footprint">The keys it reads or writes.</param>
/// <param name="FirstKept">For the end of a lease: the first revision at which it would not be early.</param>
internal sealed record Candidate(
    int Index, Operation? Operation, long Lease, long FirstRevision, KeyRange[] Footprint, long FirstKept = 0)
{
    public bool MayPut(Row row) => Operation is not null
        && Model.Footprint.Puts(Operation.Request).Any(put => put.Key == row.Key && put.Value == row.Value && put.Lease == row.Lease);

    public bool MayPut(string key) =>
        Operation is not null && Model.Footprint.Puts(Operation.Request).Any(put => put.Key == key);

    public bool MayDelete(string key) => Operation is null
        ? Footprint.Any(range => range.Contains(key))
        : Model.Footprint.MayDelete(Operation.Request, key);

    public void Apply(StoreModel model)
    {
        if (Operation is null)
        {
            model.EndLease(Lease);
        }
        else
        {
            _ = model.Execute(Operation.Request);
        }
    }

    public override string ToString() => Operation?.ToString() ?? $"the end of lease {Lease:x}";
}
