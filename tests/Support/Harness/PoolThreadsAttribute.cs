using System.Reflection;
using Xunit.Sdk;

namespace Harness;

/// <summary>Continues tests on the thread pool under Wine and Windows. xunit starts a new thread after each await, and Wine reports
/// the end of a stream if data arrives just as the thread that began the read exits.</summary>
internal sealed class PoolThreadsAttribute : BeforeAfterTestAttribute
{
    public override void Before(MethodInfo methodUnderTest)
    {
        if (OperatingSystem.IsWindows())
        {
            SynchronizationContext.SetSynchronizationContext(new SynchronizationContext());
        }
    }
}
