using System.Globalization;
using System.Reflection;
using Tsdb.Model.Records;

namespace Tsdb.Model.Tests.Records;

public sealed class RecordWriterTests
{
    private static readonly DateTimeOffset Time = DateTimeOffset.UnixEpoch;
    private static readonly WriteClock Clock = new(TimeProvider.System);

    public interface ILevel
    {
        int Level { get; }
    }

    internal interface IDevice
    {
        [TsdbTag]
        string Serial { get; }
    }

    internal interface ISecret
    {
        [TsdbIgnore]
        string Password { get; }
    }

    [Test]
    public void Encode_WhatWouldNotReadBack_NamesTheProperty()
    {
        Rejects(new { Price = 1m / 3 }, ".Price");
        Rejects(new { Price = decimal.MaxValue }, ".Price");
        Rejects(new { Big = Int128.MinValue }, ".Big");
        Rejects(new { Big = UInt128.MaxValue }, ".Big");
        Rejects(new { Wait = TimeSpan.MaxValue }, ".Wait");
        Rejects(new { Ratio = Half.NaN }, ".Ratio");
        Rejects(new { Ratio = float.NegativeInfinity }, ".Ratio");
        Rejects(new { Letter = '\ud800' }, ".Letter");
        Rejects(new Pair<byte[]>([], Time, []), ".Key");
        Rejects(new Link(null!, 1), "Link.Target");
        Rejects(new Converted<int>(300), ".Value cannot be stored");
        Rejects(new Converted<long>(1), ".Value must be a TsdbConverter<Int64");
        Rejects<object>(new ListingTank([]), "ListingTank.Remarks");
        Rejects<object>(new ExtendedTank<double>(double.NaN), "ExtendedTank`1.Extra");
        Assert.That(() => Line(new Tank()), Throws.InstanceOf<OverflowException>().With.Message.Contains("Tank.At"));
    }

    [Test]
    public void Encode_SubclassThatCannotBeStoredWhole_NamesTheProperty()
    {
        Rejects<Tank>(new HidingTank { At = Time }, "HidingTank.Level");
        Rejects<Tank>(new TimedTank(Time) { At = Time }, "TimedTank.Time");
        Rejects<Tank>(new ListingTank([]) { At = Time }, "ListingTank.Remarks");
        Rejects<Tank>(new ExtendedTank<double>(double.NaN) { At = Time }, ".Extra");
        Rejects<Tank>(new ExtendedTank<decimal>(1m / 3) { At = Time }, ".Extra");
        Assert.That(() => Line<Tank>(new FailingTank { At = Time }), Throws.TypeOf<DivideByZeroException>());
        Rejects<ILevel>(new TaggedLevel(0, 2), "TaggedLevel.Level");
        Assert.That(Line<Tank>(new ExtendedTank<double>(1.5) { At = Time }), Is.EqualTo("m level=0i,extra=1.5 0\n"), "the values decide for each record");
    }

    [Test]
    public void Encode_AttributeOfAnInterfaceThatWouldNotApply_NamesTheProperty()
    {
        Rejects(new Valve("v1", 1), "IDevice.Serial do not apply to Valve.Serial");
        Rejects<object>(new Valve("v1", 1), "IDevice.Serial do not apply to Valve.Serial");
        Rejects(new HiddenValve(1), "IDevice.Serial would not be stored");
        Rejects(new Login("secret", 1), "ISecret.Password do not apply to Login.Password");

        Assert.That(Line<IDevice>(new Valve("v1", 1)), Does.StartWith("m,serial=v1 percent=1i "));
        Assert.That(Line(new StatedValve("v1")), Does.StartWith("m serial=\"v1\" "));
    }

    [Test]
    public void Encode_UnixTimeUnderAnotherName_NeedsAnAttribute()
    {
        for (int attempt = 0; attempt < 2; attempt++)
        {
            Rejects(new { OpenTime = 1_767_225_600_000, Close = 7 }, "If it is a field, give it [TsdbField(\"open_time\")]");
        }

        Rejects(new { dt = 1_767_225_600, Close = 7 }, ".dt looks like a time");
        Rejects(new { T = 1_767_225_600.5, Close = 7 }, ".T looks like a time");
        Rejects(new { EventTsUs = 1_767_225_600_000_000, Close = 7 }, ".EventTsUs looks like a time");
        Rejects(new { LastUpdated = 1_767_225_600, Close = 7 }, ".LastUpdated looks like a time");
        Rejects(new { Millis = 1_767_225_600_000, Close = 7 }, ".Millis looks like a time");
        Rejects(new { Epoch = (ulong?)1_767_225_600_000_000_000, Close = 7 }, ".Epoch looks like a time");

        Assert.That(Line(new Candle(1_767_225_600)), Does.StartWith("m open_time=1767225600i "));
    }

    [Test]
    public void Encode_NumbersThatOnlyResembleATime_AreFields()
    {
        const long Large = 1_767_225_600;
        var record = new { ResponseTime = Large, Uptime = Large, CpuTime = Large * 1000, ParseTimeNs = Large, Bytes = Large, Id = Large, Dt = 0.01, T = 21 };

        Assert.That(Line(record), Does.StartWith("m response_time=1767225600i,"));
    }

    [Test]
    public void Encode_DateThatIsNotTheTime_NeedsAnAttribute()
    {
        Rejects(new { Day = new DateOnly(2026, 1, 2), Close = 7 }, "[TsdbField(\"time\")]. If it is a field, give it [TsdbField(\"day\")]");
        Rejects(new { Timestamp = 1_767_225_600, Close = 7 }, ".Timestamp looks like a time");
        Rejects(new { UnixTimeMs = 1_767_225_600_000, Close = 7 }, ".UnixTimeMs looks like a time");
        Rejects(new { CreatedAt = "2026-01-02", Close = 7 }, ".CreatedAt looks like a time");
        Rejects(new { ClosedAt = (DateTime?)null, Priority = 2 }, ".ClosedAt is null");

        Assert.That(Line(new Quote(new DateOnly(1970, 1, 2), new DateOnly(2026, 1, 2))), Is.EqualTo("m due=\"2026-01-02\" 86400000000000\n"));
        Assert.That(Line(new Ping(7)), Does.StartWith("m timestamp=7i "));
        Assert.That(Line(new { Time = (DateTime?)null, Epoch = 3, Heat = 1 }), Does.StartWith("m epoch=3i,heat=1i "));
    }

    [Test]
    public void Encode_GeneratedProxy_HasTheDeclaredProperties() => Assert.That(Line(DispatchProxy.Create<ILevel, Proxy>()), Does.StartWith("m level=3i "));

    [Test]
    public void Encode_CommonTypes_AllocatesNothing()
    {
        var record = new Common("a", Time, 0.1, 21.1f, 1e-20f, 1, 2, 3, true, "text");
        Allocated(record);
        Assert.That(Allocated(record), Is.LessThan(1000), "bytes for 1,000 records");

        static long Allocated<T>(T record)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int i = 0; i < 1000; i++)
            {
                RecordEncoder<T>.Encode(record, Clock).Dispose();
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Test]
    public void Widen_AnyFloat_HasTheDigitsThatItPrints()
    {
        var random = new Random(1);
        IEnumerable<float> values = Enumerable.Range(0, 100_000).Select(i => (float)((random.NextDouble() - 0.5) * Math.Pow(10, (i % 14) - 4)));
        CultureInfo culture = CultureInfo.InvariantCulture;
        Assert.That(values.Where(value => NumberCodecs.Widen(value) != double.Parse(value.ToString(culture), culture)), Is.Empty);
    }

    [Test]
    public void Tag_ValueOfAnotherType_IsNormalizedOrRejected()
    {
        RecordProperty key = RecordType.PropertiesOf(typeof(Pair<DayOfWeek>)).Single(property => property.IsTag);
        Assert.That(StoredValues.Tag(1, "key", key), Is.EqualTo("Monday"));
        Assert.That(() => StoredValues.Tag("Moonday", "key", key), Throws.ArgumentException);
    }

    private static void Rejects<T>(T record, string reason) => Assert.That(() => Line(record), Throws.ArgumentException.With.Message.Contains(reason));

    private static string Line<T>(T record)
    {
        using RecordLine line = RecordEncoder<T>.Encode(record, Clock, new() { Measurement = "m" });
        return System.Text.Encoding.UTF8.GetString(line.Text);
    }

    public class Proxy : DispatchProxy
    {
        public object? Loader { get; set; }

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) => 3;
    }

    internal sealed record Pair<T>([property: TsdbTag] T Key, DateTimeOffset Time, T Value);

    internal sealed record Common([property: TsdbTag] string Key, DateTimeOffset Time, double A, float B, float C, int D, long? E, ulong F, bool G, string H);

    internal sealed record Link(Uri Target, int Hits);

    internal sealed record Converted<T>([property: TsdbConverter(typeof(AsByte))] T Value);

    internal sealed class AsByte : TsdbConverter<int, byte>
    {
        public override byte Write(int value) => checked((byte)value);

        public override int Read(byte stored) => stored;
    }

    internal record Tank(DateTimeOffset At = default, int Level = 0);

    internal sealed record HidingTank : Tank
    {
        public new int Level { get; init; }
    }

    internal sealed record TimedTank(DateTimeOffset Time) : Tank;

    internal sealed record ListingTank(List<string> Remarks) : Tank;

    internal sealed record ExtendedTank<T>(T Extra) : Tank;

    internal sealed record FailingTank : Tank
    {
        public int Ratio => 100 / Level;
    }

    internal sealed record Valve(string Serial, int Percent) : IDevice;

    internal sealed record StatedValve([property: TsdbField("serial")] string Serial) : IDevice;

    internal sealed record HiddenValve(int Percent) : IDevice
    {
        string IDevice.Serial => "v1";
    }

    internal sealed record Login(string Password, int Attempts) : ISecret;

    internal sealed record Quote([property: TsdbField("time")] DateOnly Day, DateOnly Due);

    internal sealed record Candle([property: TsdbField("open_time")] long OpenTime);

    internal sealed record Ping([property: TsdbField("timestamp")] long Timestamp);

    internal sealed record TaggedLevel([property: TsdbTag] int Level, int Value) : ILevel;
}
