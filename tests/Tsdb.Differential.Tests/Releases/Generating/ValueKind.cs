namespace Tsdb.Differential.Tests.Releases.Generating;

/// <summary>The type of a generated property, with values as C# expressions.</summary>
internal sealed record ValueKind(string Type, params string[] Values)
{
    /// <summary>The types that the kinds need. Each program has its own.</summary>
    public const string Declarations = "[Flags] enum Modes { None = 0, Read = 1, Write = 2 } class Address { public string? City { get; set; } }";

    /// <summary>Like <see cref="Declarations"/>, for <see cref="Converted"/>.</summary>
    public const string ConverterDeclarations = "[TsdbConverter(typeof(IdConverter))] record struct Id(int Value); "
        + "class IdConverter : TsdbConverter<Id, int> { public override int Write(Id id) => id.Value; public override Id Read(int stored) => new(stored); }";

    public static readonly ValueKind Double = new("double", "21.5", "-3d", "0d", "0.1", "1e15", "7.25") { Invalid = "double.NaN", Line = "2.5" };
    public static readonly ValueKind Float = new("float", "21.1f", "0.5f", "-3f", "0f") { Invalid = "float.PositiveInfinity", Line = "2.5" };
    public static readonly ValueKind Long = new("long", "7L", "0L", "-40L", "9007199254740993L") { Line = "4i" };
    public static readonly ValueKind Int = new("int", "7", "0", "-40", "int.MaxValue") { Line = "4i" };
    public static readonly ValueKind Unsigned = new("ulong", "5UL", "0UL", "ulong.MaxValue") { Line = "4u" };
    public static readonly ValueKind Bool = new("bool", "true", "false") { Line = "true" };
    public static readonly ValueKind Tag = new("string", "\"a\"", "\"a\"", "\"b\"", "\"north, 1\"", "\"\"", "\"7\"") { Invalid = @"""a\nb""" };
    public static readonly ValueKind Converted = new("Id", "new Id(7)", "new Id(0)");

    public static readonly ValueKind Text = new("string", "\"open\"", "\"\"", @"""a \""b\"", c=d\\""", @"""süd\nnord""", "\"42\"", "\"2025-06-15T12:00:00Z\"")
    {
        Invalid = @"""\ud800""",
        Line = "\"ajar\"",
    };

    public static readonly ValueKind[] Numbers = [Double, Float, Long, Int, Unsigned];

    /// <summary>The field types of 0.4.0. Their values are constants.</summary>
    public static readonly ValueKind[] Basic = [Double, Double, .. Numbers, Bool, Text, Text];

    public static readonly ValueKind[] Times =
    [
        new("DateTimeOffset", [.. Minutes(""), "Session.Minute(1).ToOffset(TimeSpan.FromHours(2))", "Session.Minute(3).AddTicks(1234567)"]),
        new("DateTime", [.. Minutes(".UtcDateTime"), "Session.Minute(2).LocalDateTime"]) { Invalid = "Session.Start.DateTime" },
    ];

    /// <summary>The field and tag types that 0.5.0 added.</summary>
    public static readonly ValueKind[] Extended =
    [
        new("byte", "(byte)7", "(byte)255"), new("sbyte", "(sbyte)-7"), new("short", "(short)-300", "(short)0"), new("ushort", "(ushort)7"),
        new("uint", "7u", "uint.MaxValue"), new("nint", "(nint)7"), new("nuint", "(nuint)7"), new("UInt128", "(UInt128)ulong.MaxValue"),
        new("Int128", "(Int128)7") { Invalid = "Int128.MaxValue" },
        new("BigInteger", "new BigInteger(-7)") { Invalid = "BigInteger.Pow(10, 30)" },
        new("Half", "(Half)0.1", "(Half)2") { Invalid = "Half.NaN" },
        new("decimal", "19.90m", "-3m", "0.000001m") { Invalid = "(1m / 3)" },
        new("char", "'x'", "'ü'"),
        new("Guid", "Guid.Empty", "new Guid(\"0f8fad5b-d9cb-469f-a165-70867728950e\")"),
        new("Uri", "new Uri(\"https://example.org/a?b=c d\")", "new Uri(\"a/b\", UriKind.Relative)") { Invalid = "null!" },
        new("Version", "new Version(1, 2)", "new Version(1, 2, 3, 4)"),
        new("byte[]", "new byte[] { 0, 255, 7 }", "new byte[] { 1 }") { Invalid = "null!" },
        new("DayOfWeek", "DayOfWeek.Monday", "DayOfWeek.Sunday", "(DayOfWeek)9"),
        new("Modes", "(Modes.Read | Modes.Write)", "Modes.None"),
        new("TimeSpan", "TimeSpan.FromSeconds(1.5)", "TimeSpan.FromTicks(-1)") { Invalid = "TimeSpan.MaxValue" },
        new("DateOnly", "new DateOnly(2025, 6, 15)", "DateOnly.MinValue"),
        new("TimeOnly", "new TimeOnly(12, 30)", "TimeOnly.MaxValue"),
        .. Times,
    ];

    /// <summary>Types that no release stores.</summary>
    public static readonly ValueKind[] Unsupported =
    [
        new("List<string>", "new List<string> { \"checked\" }"), new("Dictionary<string, int>", "new Dictionary<string, int>()"),
        new("int[]", "new[] { 1, 2 }"), new("object", "(object)7"), new("Address", "new Address()"), new("(int, int)", "(1, 2)"),
    ];

    /// <summary>A value that cannot be stored.</summary>
    public string? Invalid { get; init; }

    /// <summary>A value in line protocol.</summary>
    public string? Line { get; init; }

    public bool IsConstant => this == Tag || Basic.Contains(this);

    private static IEnumerable<string> Minutes(string suffix) => Enumerable.Range(0, 4).Select(minute => $"Session.Minute({minute}){suffix}");
}
