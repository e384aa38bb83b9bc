using Tsdb.Storage.Files;

namespace Tsdb.Storage.Tests.Files;

public sealed class PatientRenameTests
{
    private static readonly IOException InUse = new("in use");
    private readonly List<TimeSpan> _pauses = [];

    [Test]
    public void Run_InUseForAMoment_TriesAgain()
    {
        int refusals = 3;

        RetryingRename.Run(() => _ = refusals-- > 0 ? throw InUse : 0, error => error == InUse, _pauses.Add);

        Assert.That(_pauses, Has.Count.EqualTo(3));
    }

    [Test]
    public void Run_InUseForLong_GivesUpAfterASecond()
    {
        Assert.That(() => RetryingRename.Run(() => throw InUse, _ => true, _pauses.Add), Throws.Exception.SameAs(InUse));

        Assert.That(_pauses.Sum(pause => pause.TotalSeconds), Is.EqualTo(1).Within(0.1));
    }

    [Test]
    public void Run_AnotherError_DoesNotWait()
    {
        Assert.That(
            () => RetryingRename.Run(() => throw new FileNotFoundException(), error => error == InUse, _pauses.Add), Throws.InstanceOf<FileNotFoundException>());

        Assert.That(_pauses, Is.Empty);
    }

    [SetUp]
    public void Forget() => _pauses.Clear();
}
