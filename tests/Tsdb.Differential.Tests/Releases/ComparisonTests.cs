using Tsdb.Differential.Tests.Releases.Generating;
using Tsdb.Differential.Tests.Releases.Host;

namespace Tsdb.Differential.Tests.Releases;

public sealed class ComparisonTests
{
    private static readonly Step Read = new("", Changes: false);
    private static readonly Outcome Success = new("[21.5]");
    private static readonly Outcome Failure = new("invalid") { Exception = "ArgumentException" };

    [Test]
    public void Add_SuccessThatChanges_IsUnlisted()
    {
        Outcome[] changed = [Failure, new("[]"), Success with { HasWarning = true }, Success with { Deadlocks = true }];

        Assert.That(changed.Select(after => Compare("0.4.0", Read, Success, after).Unlisted.Count), Is.All.EqualTo(1));
        Assert.That(Compare("0.4.0", Read, Success, Success).Unlisted, Is.Empty);
    }

    [Test]
    public void Add_Failure_MaySucceedButNotChangeItsType()
    {
        Assert.That(Compare("0.4.0", Read, Failure, Success).Unlisted, Is.Empty);
        Assert.That(Compare("0.4.0", Read, Failure, Failure with { Exception = "TsdbRecordException" }).Unlisted, Has.Count.EqualTo(1));
    }

    [TestCase("0.4.0", true, "[21.1]", 0)]
    [TestCase("0.4.0", true, "[21.2]", 1)]
    [TestCase("0.4.0", true, "[21.1, 3]", 1)]
    [TestCase("0.4.0", false, "[21.1]", 1)]
    [TestCase("0.5.0", true, "[21.1]", 1)]
    public void Add_Correction_CoversOnlyItsFault_AndIsStaleOtherwise(string release, bool hasFloat, string after, int unlisted)
    {
        Comparison comparison = Compare(release, Read with { Traits = hasFloat ? Traits.Float : Traits.None }, new("[21.100000381469727]"), new(after));

        Assert.That(comparison.Unlisted, Has.Count.EqualTo(unlisted));
        Assert.That(Correction.All.Except(comparison.Stale).Select(each => each.WrongResult[..5]), Is.EqualTo(Enumerable.Repeat("21.1f", 1 - unlisted)));
    }

    private static Comparison Compare(string release, Step step, Outcome before, Outcome after)
    {
        var comparison = new Comparison(Correction.All);
        comparison.Add(new Upgrade(release, "later-library", 1), [step], [before], [after]);
        return comparison;
    }
}
