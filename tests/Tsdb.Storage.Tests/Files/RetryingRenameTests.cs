using Tsdb.Storage.Files;

namespace Tsdb.Storage.Tests.Files;

public sealed class RetryingRenameTests
{
    private static readonly IOException InUse = new("in use");
    private readonly List<TimeSpan> _delays = [];

    [Test]
    public void Run_BrieflyInUse_Retries()
    {
        int failures = 3;

        RetryingRename.Run(() => _ = failures-- > 0 ? throw InUse : 0, error => error == InUse, _delays.Add);

        Assert.That(_delays, Has.Count.EqualTo(3));
    }

    [Test]
    public void Run_StaysInUse_ThrowsAfterOneSecond()
    {
        Assert.That(() => RetryingRename.Run(() => throw InUse, _ => true, _delays.Add), Throws.Exception.SameAs(InUse));

        Assert.That(_delays.Sum(pause => pause.TotalSeconds), Is.EqualTo(1).Within(0.1));
    }

    [Test]
    public void Run_AnotherError_DoesNotWait()
    {
        Assert.That(
            () => RetryingRename.Run(() => throw new FileNotFoundException(), error => error == InUse, _delays.Add),
            Throws.InstanceOf<FileNotFoundException>());

        Assert.That(_delays, Is.Empty);
    }

    [SetUp]
    public void Reset() => _delays.Clear();
}
