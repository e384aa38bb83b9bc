using System.Runtime.CompilerServices;
using Tsdb.Server.Queries;

namespace Tsdb.Server.Tests.Queries;

public sealed class QueryGarbageTests
{
    private const int SmallBytes = 1000;

    [Test]
    public void CollectIfMuch_MuchWasLeftInSmallObjects_CollectsThemOnce()
    {
        var garbage = new QueryGarbage();
        garbage.CollectIfDue();
        WeakReference left = Leave(QueryGarbage.BytesBetween / SmallBytes, SmallBytes);

        Assert.That(garbage.CollectIfDue(), Is.True);
        Assert.That(left.IsAlive, Is.False);
        Assert.That(garbage.CollectIfDue(), Is.False, "nothing was left since");
    }

    [Test]
    public void CollectIfMuch_MuchWasLeftBeforeTheFirstQuery_LeavesIt()
    {
        var garbage = new QueryGarbage();
        Leave(QueryGarbage.BytesBetween / SmallBytes, SmallBytes);

        Assert.That(garbage.CollectIfDue(), Is.False);
    }

    [Test]
    public void CollectIfMuch_TheHeapHasGrownMuch_CollectsLargeArraysToo()
    {
        var garbage = new QueryGarbage();
        garbage.CollectIfDue();
        WeakReference left = Leave(1, QueryGarbage.MaxGrowthBytes + (QueryGarbage.MaxGrowthBytes / 2));

        garbage.CollectIfDue();

        Assert.That(left.IsAlive, Is.False);
    }

    // In a method of its own, so that no register holds an array afterwards.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Leave(long count, long bytes)
    {
        WeakReference last = new(null);
        for (long i = 0; i < count; i++)
        {
            last.Target = new byte[bytes];
        }

        return last;
    }
}
