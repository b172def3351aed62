using Xunit;
using Xunit.Abstractions;

[assembly: TestCollectionOrderer("Compat.LongClassesFirst", "Compat")]

namespace Compat;

/// <summary>Starts the classes that take several minutes before the others. The tests of a class run one after another, so a long
/// class that starts last leaves the machine idle. The others keep xunit's random order.</summary>
public sealed class LongClassesFirst : ITestCollectionOrderer
{
    private static readonly Type[] Classes =
        [typeof(Backups.BackupTests), typeof(MemberLifecycleTests), typeof(QuotaTests), typeof(Recovery.LargeValueTests)];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) => testCollections
        .OrderByDescending(collection => Classes.Any(type => collection.DisplayName.EndsWith($" {type.FullName}", StringComparison.Ordinal)))
        .ThenBy(collection => collection.UniqueID);
}
