using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>Writes and reads every supported type and shape of class. It throws without NUnit, because the native program includes this file.</summary>
internal sealed class RecordRoundTrips(ITsdb db, string database, int randomCount)
{
    // The annotation of 0.4.0: the native program has warnings if ITsdb asks for more.
    private const DynamicallyAccessedMemberTypes Members =
        DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.PublicProperties | DynamicallyAccessedMemberTypes.PublicFields;

    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Random _random = new(1);

    [Flags]
    internal enum Access : ulong { None = 0, Read = 1, Write = 2, Top = 1UL << 63 }

    internal interface ITimed
    {
        DateTimeOffset Time { get; }
    }

    internal interface ISensor : ITimed
    {
        [TsdbTag]
        string Device { get; }
    }

    public async Task ValuesAsync()
    {
        await NumbersAsync<sbyte>();
        await NumbersAsync<byte>();
        await NumbersAsync<short>();
        await NumbersAsync<ushort>();
        await NumbersAsync<int>();
        await NumbersAsync<uint>();
        await NumbersAsync<long>();
        await NumbersAsync<ulong>();
        await NumbersAsync<nint>();
        await NumbersAsync<nuint>();
        await NumbersAsync(Half.Epsilon);
        await NumbersAsync(float.Epsilon, 21.1f, 7.038531e-26f, 0.001f, 9_999_999f);
        await NumbersAsync(double.Epsilon);
        await StructsAsync<Int128>(() => Any<long>(), long.MinValue, long.MaxValue);
        await StructsAsync<UInt128>(() => Any<ulong>(), 0, ulong.MaxValue);
        await StructsAsync<BigInteger>(() => Any<long>(), long.MinValue, long.MaxValue);
        await StructsAsync(() => new decimal(Any<int>(), Any<ushort>(), 0, Any<int>() < 0, (byte)_random.Next(29)), 0, 19.90m, 100, 1e-28m, -7.9e28m);
        await StructsAsync(() => Any<int>() < 0, true, false);
        await StructsAsync(() => (char)_random.Next('a', 0xD800), ' ', '"', ',', char.MaxValue);
        await StructsAsync(Any<Guid>, Guid.Empty, Guid.AllBitsSet);
        await StructsAsync(Any<DayOfWeek>, DayOfWeek.Sunday, (DayOfWeek)int.MinValue);
        await StructsAsync(Any<Access>, Access.None, Access.Read | Access.Top, (Access)ulong.MaxValue);
        await StructsAsync(() => new TimeSpan(Any<long>() / 100), TimeSpan.Zero, new(long.MaxValue / 100), new(long.MinValue / 100));
        await StructsAsync(() => DateOnly.FromDateTime(AnyDate()), DateOnly.MinValue, DateOnly.MaxValue);
        await StructsAsync(() => TimeOnly.FromDateTime(AnyDate()), TimeOnly.MinValue, TimeOnly.MaxValue);
        await StructsAsync(AnyDate, DateTime.MinValue, DateTime.MaxValue, Start.UtcDateTime, Start.LocalDateTime);
        await StructsAsync(() => new(AnyDate(), TimeSpan.FromMinutes(_random.Next(-840, 841))), DateTimeOffset.MinValue, DateTimeOffset.MaxValue);
        await StructsAsync(() => new PumpId(Any<Guid>()), default(PumpId));
        await CellsAsync<byte[]?>("bytes", [null, [0], Any<Guid>().ToByteArray()]);
        await CellsAsync<Uri?>("uri", [null, new("https://example.com/a b?c=d"), new("../a", UriKind.Relative)]);
        await CellsAsync<Version?>("version", [null, new(0, 0), new(1, 2, 3, int.MaxValue)]);
    }

    public async Task ClassesAsync()
    {
        var pump = Pump.Create(new PumpId(Any<Guid>()), Start, 3);
        db.WriteRecord(pump, database);
        await ExpectAsync("SELECT * FROM pump", pump);

        var valve = new Valve { Serial = 7 };
        valve.Identify(new PumpId(Any<Guid>()), Start);
        db.WriteRecord(valve, database);
        await ExpectAsync("SELECT * FROM valve", valve);

        var thermometer = new Thermometer("a", Start, 21.5m, 2);
        db.WriteRecord<Sensor>(thermometer, database);
        db.WriteRecord<ISensor>(thermometer, database);
        db.WriteRecord<object>(thermometer, database);
        await ExpectAsync("SELECT * FROM sensor, i_sensor, thermometer", thermometer, thermometer, thermometer);

        var order = new Order(Start.DateTime, null, Start.AddDays(-1), Int128.MinValue, decimal.MaxValue);
        db.WriteRecord(order, database);
        await ExpectAsync("SELECT * FROM \"order\" WHERE time = '2026-01-01T00:00:00Z'", order);

        await ExpectAsync("SELECT * FROM sensor", new Upgraded(21.5m, Limit: null) { Device = "a", Channel = 2, Note = null });
        await ExpectAsync("SELECT count(celsius) FROM sensor", 1L);
        await ExpectAsync("SELECT sum(celsius) * 2 FROM sensor WHERE celsius > 21.4", 43m);
        await ExpectAsync("SHOW TAG VALUES FROM pump WITH KEY = id", pump.Id);
    }

    private static bool AreEqual(object? left, object? right) => (left, right) switch
    {
        (DateTime a, DateTime b) => a == b && a.Kind == b.Kind,
        (DateTimeOffset a, DateTimeOffset b) => a.EqualsExact(b),
        _ => StructuralComparisons.StructuralEqualityComparer.Equals(left, right),
    };

    private static void Expect<T>(IEnumerable<T> actual, T[] expected)
    {
        if (!actual.SequenceEqual(expected, EqualityComparer<T>.Create((left, right) => AreEqual(left, right))))
        {
            throw new InvalidDataException($"{typeof(T)}: expected {string.Join("; ", expected)}, but read {string.Join("; ", actual)}");
        }
    }

    private async Task ExpectAsync<[DynamicallyAccessedMembers(Members)] T>(string query, params T[] expected) =>
        Expect(await db.QueryRecordsAsync<T>(query, database: database).ToListAsync(), expected);

    private T Any<T>()
        where T : unmanaged
    {
        Span<byte> bytes = stackalloc byte[Unsafe.SizeOf<T>()];
        _random.NextBytes(bytes);
        return MemoryMarshal.Read<T>(bytes);
    }

    private DateTime AnyDate() => new(_random.NextInt64(TimeSpan.TicksPerDay, DateTime.MaxValue.Ticks - TimeSpan.TicksPerDay));

    private Task NumbersAsync<T>(params T[] extremes)
        where T : unmanaged, INumber<T>, IMinMaxValue<T> =>
        StructsAsync(() => Any<T>() is var value && T.IsFinite(value) ? value : T.One, [T.MinValue, T.MaxValue, T.Zero, .. extremes]);

    private async Task StructsAsync<T>(Func<T> next, params T[] extremes)
        where T : struct
    {
        await CellsAsync<T>(typeof(T).Name, [.. extremes, .. Enumerable.Range(0, randomCount).Select(_ => next())]);
        await CellsAsync<T?>(typeof(T).Name, [null, .. extremes], day: 1);
    }

    private async Task CellsAsync<T>(string name, T[] values, int day = 0)
    {
        for (int i = 0; i < values.Length; i++)
        {
            db.WriteRecord(new Cell<T>(values[i], Start.AddDays(day).AddSeconds(i), values[i], day), database + name);
        }

        List<Cell<T>> cells = await db.QueryRecordsAsync<Cell<T>>($"SELECT * FROM cell WHERE day = {day}", database: database + name).ToListAsync();
        Expect(cells.Select(cell => cell.Key), values);
        Expect(cells.Select(cell => cell.Value), values);
    }

    [TsdbMeasurement("cell")]
    internal sealed record Cell<T>([property: TsdbTag] T Key, DateTimeOffset Time, T Value, int Day = 0);

    [TsdbConverter(typeof(PumpIdConverter))]
    internal readonly record struct PumpId(Guid Value);

    internal sealed class PumpIdConverter : TsdbConverter<PumpId, Guid>
    {
        public override Guid Write(PumpId value) => value.Value;

        public override PumpId Read(Guid stored) => new(stored);
    }

    internal sealed class AssumeUtc : TsdbConverter<DateTime, DateTimeOffset>
    {
        public override DateTimeOffset Write(DateTime value) => new(value, TimeSpan.Zero);

        public override DateTime Read(DateTimeOffset stored) => stored.DateTime;
    }

    internal abstract record Entity
    {
        [TsdbTag]
        public PumpId Id { get; private set; }

        public DateTimeOffset Timestamp { get; private set; }

        public virtual DateTimeOffset CreatedAt { get; protected set; }

        [JsonIgnore]
        public Entity? Parent { get; set; }

        public void Identify(PumpId id, DateTimeOffset time) => (Id, Timestamp, CreatedAt) = (id, time, time.AddDays(-1));
    }

    internal sealed record Valve : Entity
    {
        [JsonIgnore]
        public required int Serial { get; init; }

        public override DateTimeOffset CreatedAt => base.CreatedAt.ToUniversalTime();

        public int NextSerial => Serial + 1;
    }

    [TsdbPreserve(typeof(Pump))]
    internal sealed record Pump : Entity
    {
        private int _starts;

        private Pump()
        {
        }

        private Pump(double pressure) => Bar = pressure;

        public double Bar { get; }

        public int Starts => Math.Max(_starts, 0);

        public static Pump Create(PumpId id, DateTimeOffset time, double bar)
        {
            var pump = new Pump(bar) { _starts = 4 };
            pump.Identify(id, time);
            return pump;
        }
    }

    [TsdbPreserve(typeof(Thermometer))]
    internal abstract record Sensor([property: TsdbTag] string Device, DateTimeOffset Time) : ISensor;

    internal sealed record Thermometer(string Device, DateTimeOffset Time, decimal Celsius, [property: TsdbTag] int Channel) : Sensor(Device, Time);

    internal readonly record struct Order(
        [property: TsdbField("time"), TsdbConverter(typeof(AssumeUtc))] DateTime PlacedAt, DateTime? ShippedAt, DateTimeOffset Timestamp,
        [property: TsdbTag] Int128 Id, [property: TsdbTag] decimal Price);

    internal sealed record Upgraded(decimal Celsius, int Quality = 0, Access Access = Access.Write, Guid Batch = default, int? Limit = 5)
    {
        public required string Device { get; init; }

        public int Channel { get; init; }

        public string Unit { get; init; } = "C";

        public bool IsChecked { get; init; }

        public string? Note { get; init; } = "none";
    }
}
