using Tsdb.Codecs.Bits;
using Tsdb.Codecs.Histograms;
using Tsdb.Testing.Files;

namespace Tsdb.Codecs.Tests.Histograms;

public sealed class CountColumnTests
{
    [FsCheck.NUnit.Property(MaxTest = 2000)]
    public bool RoundTrip_AnyValues_GivesTheSame(ulong[] values) => values.Length == 0 || ReadBack(values).SequenceEqual(values);

    [FsCheck.NUnit.Property(MaxTest = 1000)]
    public bool RoundTrip_CountsThatRiseAndRestart_GivesTheSame(ushort[] rises, byte mean)
    {
        ulong count = 7;
        ulong[] values = [7, .. rises.Select(rise => count = rise > 65_000 ? 0 : count + (ulong)(rise % (mean + 1)))];
        return ReadBack(values).SequenceEqual(values);
    }

    [FsCheck.NUnit.Property(MaxTest = 1000)]
    public bool RoundTrip_RisesThatDriftAndRestart_GivesTheSame(sbyte[] changes, uint first)
    {
        (long rise, ulong count) = (first, 7);
        ulong[] values = [7, .. changes.Select(change => count = change % 50 == 49 ? 0 : count + (ulong)(rise = Math.Abs(rise + change)))];
        return ReadBack(values).SequenceEqual(values);
    }

    [TestCase(0, 0)]
    [TestCase(200, 3)]
    public void Plan_ChangingLoad_SmoothsMoreWithMoreNoise(int chance, int smoothing)
    {
        var random = new Random(1);
        ulong count = 0;
        ulong[] values = [.. Enumerable.Range(0, 256).Select(i => count = i == 100 ? 0 : count + (ulong)(1000 + (2 * i) + random.Next(chance + 1)))];

        Assert.That(CountColumn.Plan(values), Has.Property("Form").EqualTo(CountForm.Drifting).And.Property("Smoothing").EqualTo(smoothing));
        Assert.That(ReadBack(values), Is.EqualTo(values));
    }

    [Test]
    public void Plan_RisesOfEachKind_ChoosesTheFormForThem()
    {
        ulong[] seldom = [.. Enumerable.Range(0, 256).Select(i => (ulong)(i / 40))];
        ulong[] often = [.. Enumerable.Range(0, 256).Select(i => (ulong)((i * 500) + (i % 7)))];
        ulong[] few = [0, 1, 1, 4, 5, 5, 6, 9, 9, 10, 10, 12, 12, 12, 17];

        Assert.That(CountColumn.Plan([9, 9, 9]).Form, Is.EqualTo(CountForm.Constant));
        Assert.That(CountColumn.Plan(seldom).Form, Is.EqualTo(CountForm.Sparse));
        Assert.That(CountColumn.Plan(often).Form, Is.EqualTo(CountForm.Centred));
        Assert.That(CountColumn.Plan(few).Form, Is.EqualTo(CountForm.Plain));
    }

    [Test]
    public void Plan_ARestart_CostsLittleMore()
    {
        ulong[] steady = [.. Enumerable.Range(0, 256).Select(i => 1_000_000ul + (ulong)(i * 3) + (ulong)(i % 5))];
        ulong[] restarted = [.. steady.Select((value, i) => i < 100 ? value : value - steady[100])];

        Assert.That(CountColumn.Plan(restarted).Bits, Is.LessThan(CountColumn.Plan(steady).Bits + 200));
    }

    [Test]
    public void Write_TheDocumentedDrift_GivesTheDocumentedBytes()
    {
        ulong[] values = [5, 105, 215, 335, 465, 605, 755, 915, 1085];
        var plan = new CountPlan(CountForm.Drifting, Parameter: 4, GapParameter: 0, Center: 100, Bits: 88);
        ulong[] read = new ulong[values.Length];
        long position = 0;

        CountColumn.Read(FormatDocument.Bytes("text drifting counts"), ref position, read);

        Assert.That(Write(plan, values), Is.EqualTo(FormatDocument.Bytes("text drifting counts")));
        Assert.That(read, Is.EqualTo(values));
    }

    private static byte[] Write(CountPlan plan, ulong[] values)
    {
        byte[] bytes = new byte[(plan.Bits / 8) + 16];
        var writer = new LowBitWriter(bytes);
        CountColumn.Write(ref writer, plan, values);
        return bytes[..writer.Align()];
    }

    private static ulong[] ReadBack(ulong[] values)
    {
        CountPlan plan = CountColumn.Plan(values);
        ulong[] read = new ulong[values.Length];
        long position = 0;
        CountColumn.Read(Write(plan, values), ref position, read);
        Assert.That(position, Is.EqualTo(plan.Bits));
        return read;
    }
}
