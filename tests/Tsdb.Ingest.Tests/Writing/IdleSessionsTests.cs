using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Tests.Writing;

public sealed class IdleSessionsTests
{
    private const int EightMebibytes = 8 << 20;

    [TestCase(0)]
    [TestCase(EightMebibytes)]
    public void Return_SessionThatReadAtMost8MiB_IsReused(int largestInputBytes)
    {
        var sessions = new IdleSessions<object>(() => new object());
        object session = sessions.Rent();
        sessions.Return(session, largestInputBytes);
        Assert.That(sessions.Rent(), Is.SameAs(session));
    }

    [Test]
    public void Return_SessionThatReadMoreThan8MiB_IsDropped()
    {
        var sessions = new IdleSessions<object>(() => new object());
        object small = sessions.Rent();
        object large = sessions.Rent();
        sessions.Return(small);
        sessions.Return(large, EightMebibytes + 1);
        Assert.That(sessions.Count, Is.EqualTo(1));
        Assert.That(sessions.Rent(), Is.SameAs(small));
    }
}
