using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Push;

public sealed class PushedRecordsTests
{
    private static readonly GroupId Id = new("default", LabelSet.Of(("job", "a")));

    [Test]
    public void DocumentedExample_IsWrittenAndRead()
    {
        var series = new Dictionary<LabelSet, PushedValue> { [LabelSet.OfMetric("up", ("job", "a"))] = new("up", 1) };
        byte[] example = FormatDocument.Bytes("hex pushed-group");

        Assert.That(StateCodec.Encode(PushedRecords.Encode(TenantId.Default, Id, series)).Single(), Is.EqualTo(example));
        Assert.That(PushedRecords.Decode([.. StateCodec.Decode(example)]).Single(), Is.EqualTo((TenantId.Default, Id, series)));
    }

    [Test]
    public void LargeChange_InterruptedAfterAnyRecord_IsAtomicAndLeavesNoParts()
    {
        for (int written = 0; written <= 5; written++) // 2 parts, the group and 2 removals
        {
            var state = new StateLog();
            state.Write(Change(state, Id with { Key = LabelSet.Of(("job", "b")) }, 150, 7));
            state.Write(Change(state, Id, 250, 1));
            state.Write(Change(state, Id, 260, 2).Take(written));
            Assert.That(Sums(state), Is.EqualTo((double[])[1050, written < 3 ? 250 : 520]));

            state.Write(Change(state, Id, 0, 0));
            Assert.That((Sums(state).Single(), state.List().Count()), Is.EqualTo((1050, 2)));
        }
    }

    private static IEnumerable<double> Sums(StateLog state) =>
        PushedRecords.Decode(state.List(StateKind.PushedGroup)).Select(group => group.Series.Values.Sum(pushed => pushed.Value));

    private static StateRecord[] Change(StateLog state, GroupId id, int count, double value)
    {
        StateRecord[] records = PushedRecords.Encode(TenantId.Default, id, Enumerable.Range(0, count)
            .ToDictionary(i => LabelSet.OfMetric($"m{i}", ("long", new string('x', 10_000))), i => new PushedValue($"m{i}", value)));
        return [.. records, .. PushedRecords.Obsolete(state.TableOf(StateKind.PushedGroup), records[^1])];
    }
}
