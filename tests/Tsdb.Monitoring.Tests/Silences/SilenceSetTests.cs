using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Monitoring.Silences;
using Tsdb.Storage.State;
using Tsdb.Testing.Files;
using static System.Text.Encoding;

namespace Tsdb.Monitoring.Tests.Silences;

public sealed class SilenceSetTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [TestCase("a=b", ExpectedResult = "a=\"b\"")]
    [TestCase(" a != b, c ", ExpectedResult = "a!=\"b, c\"")]
    [TestCase("a=", ExpectedResult = "a=\"\"")]
    [TestCase("\"a b\"=\"\\\"x\\\"\"", ExpectedResult = "a b=\"\\\"x\\\"\"")]
    [TestCase("{a=~\"x,\\d\", b!~y{1,2},}", ExpectedResult = "a=~\"x,\\\\d\" b!~\"y{1,2}\"")]
    public string Parse_Matchers_NeedNoQuotes(string text) => string.Join(' ', AlertMatchers.Parse(text).Select(matcher => $"{matcher}"));

    [Test]
    public void Parse_Invalid_Fails([Values("", "a", "=b", "a=\"b", "a=~(", "{a=b,,}")] string text) =>
        Assert.That(() => AlertMatchers.Parse(text), Throws.TypeOf<FormatException>());

    [Test]
    public void ActiveAt_AnyTime_MutesFromTheStartUntilBeforeTheEnd()
    {
        SilenceSet set = SetOf([Posted("a=b") with { StartsAt = Now.AddMinutes(10) }]);
        int[] minutes = [9, 10, 59, 60, 30];

        Assert.That(minutes.Select(one => set.ActiveAt(Now.AddMinutes(one)).Mutes(LabelSet.Of(("a", "b")))), Is.EqualTo([false, true, true, false, true]));
    }

    [Test]
    public void Post_FiveDaysAfterAnEnd_RemovesThatSilence()
    {
        SilenceSet set = SetOf([Posted("a=b") with { Id = "old" }]);
        Silence next = Posted("c=d") with { EndsAt = Now.AddDays(9) };

        Assert.That(set.After(set.Post(next, former: null, Now.AddDays(5))).Count, Is.EqualTo(2));
        Assert.That(set.After(set.Post(next, former: null, Now.AddDays(6))).Count, Is.EqualTo(1));
        Assert.That(set.Find("old", Now.AddDays(6)), Is.Null);
    }

    [Test]
    public void Post_AtTheLimit_NeedsAnExpiredOneToRemove()
    {
        Silence silence = Posted("a=b");
        SilenceSet full = SetOf([.. Enumerable.Range(0, SilenceSet.MaxCount).Select(i => silence with { Id = $"{i}" })]);

        Assert.That(() => full.Post(silence, former: null, Now), Throws.TypeOf<FormatException>().With.Message.Contains("10000 silences"));
        Assert.That(full.After(full.Expire(full.Find("7", Now)!, Now)).Post(silence, former: null, Now).Removed, Is.EqualTo(["7"]));
    }

    [Test]
    public void Changes_AmongManySilences_AllocateLittle()
    {
        Silence silence = Posted("a=b");
        SilenceSet set = SetOf([.. Enumerable.Range(1, SilenceSet.MaxCount - 1).Select(i => silence with { Id = $"{i}" })]);

        long before = GC.GetAllocatedBytesForCurrentThread();
        set = set.After(set.Post(silence, former: null, Now));
        set = set.After(set.Expire(set.Find("7", Now)!, Now));

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(40_000)); // one array of all has 80,000
        Assert.That((set.Count, set.Find("7", Now)!.EndsAt), Is.EqualTo((SilenceSet.MaxCount, Now)));
    }

    [Test]
    public void Record_Version1_IsAsInTheGoldenFile()
    {
        string golden = File.ReadAllText(Path.Combine(RepositoryPaths.Root, "tests/Tsdb.Monitoring.Tests/Silences/silence-1.json")).TrimEnd();
        Silence silence = Posted("{alertname=Warm,room!~a|b}") with
        {
            Id = "k",
            UpdatedAt = Now,
            CreatedBy = "ada",
            Comment = "Defrosting",
            Annotations = new Dictionary<string, string> { ["ticket"] = "7" },
        };

        StateRecord record = SilenceRecords.Encode(TenantId.Default, silence);

        Assert.That(UTF8.GetString(record.Value!), Is.EqualTo(golden));
        Assert.That(SilenceRecords.Encode(TenantId.Default, SilenceRecords.Decode(record)).Value, Is.EqualTo(record.Value));
        Assert.That(() => SilenceRecords.Decode(record with { Value = [.. """{"version":2}"""u8] }), Throws.TypeOf<FormatException>());
    }

    private static SilenceSet SetOf(Silence[] silences) => SilenceSet.Empty.After(new SilenceChange(silences, Removed: []));

    private static Silence Posted(string matchers) => new("", AlertMatchers.Parse(matchers), Now, Now.AddHours(1));
}
