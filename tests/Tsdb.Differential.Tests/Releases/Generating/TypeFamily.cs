using Tsdb.Differential.Tests.Releases.Host;

namespace Tsdb.Differential.Tests.Releases.Generating;

/// <summary>The random types of one program: a record type, its interface and subclasses, and other types for the same rows.</summary>
internal sealed class TypeFamily
{
    public const string PublicField = "public int Retries;";

    private const string ByTheClock = "(Session.Now - Session.Start).TotalSeconds";

    private static readonly string[] Keywords = ["class", "class", "record", "record", "struct", "record struct"];

    private static readonly string[] FieldNames =
        ["Level", "Value", "RainDrops", "Error", "IsOpen", "Count", "CO2", "P95Latency", "Name", "Duration", "Max", "Timestamp", "Größe"];

    private static readonly string[] OtherMembers =
    [
        "public event EventHandler? Changed;", "private int _uses; public void Use() => _uses++;", "public static int Instances { get; set; }",
        "public double this[int index] => index;", "[TsdbIgnore] public int Scratch;", "internal string? Comment { get; set; }",
        "public const int Limit = 3;", "public string Secret { set { } }",
    ];

    private readonly Dice _dice;

    public TypeFamily(Dice dice)
    {
        _dice = dice;
        string name = dice.Pick("Reading", "JobRun", "HTTPCall");
        Property[] properties = dice.Shuffled(RandomProperties());
        Main = RandomShape(name, properties) with { StoredName = dice.Percent(25) ? dice.Pick("Readings", "plant.floor 2") : null };
        if (dice.Percent(25))
        {
            Property[] exposed = [.. properties.Where(property => property.Role != Role.Field || dice.Percent(80))];
            var contract = new Shape($"I{name}", "interface", exposed);
            Main = Main with { Interface = contract, OmitsAttributes = exposed.Length == properties.Length && dice.Percent(30) };
        }

        if (!Main.IsStruct && dice.Percent(30))
        {
            Main = Main with { Own = [.. properties.Select(each => each.Access == Access.Setter ? each with { Modifier = "virtual " } : each)] };
        }

        Subclasses = Main.IsStruct ? [] : [.. Enumerable.Range(1, dice.Pick(0, 0, 1, 1, 2)).Select(Subclass)];
        Views = [.. Enumerable.Range(1, dice.Between(1, 3)).Select(View)];
    }

    public Shape Main { get; }

    public Shape[] Subclasses { get; }

    /// <summary>Types for the measurement of <see cref="Main"/>, as a report or the next version of the program would have them.</summary>
    public Shape[] Views { get; }

    public IEnumerable<Shape> All => new[] { Main.Interface, Main }.OfType<Shape>().Concat(Subclasses).Concat(Views);

    private IEnumerable<Property> RandomProperties()
    {
        foreach (string name in _dice.Shuffled(["Sensor", "SiteId", "Db", "Region", "Host"]).Take(_dice.Pick(0, 1, 1, 1, 2)))
        {
            yield return Vary(new Property(name, _dice.HasAdditions && _dice.Percent(30) ? ExtendedKind() : ValueKind.Tag, Role.Tag));
        }

        if (_dice.Percent(93))
        {
            var time = new Property(_dice.Pick("Time", "Time", "At", "MeasuredAt"), _dice.Pick(ValueKind.Times), Role.Time);
            yield return time with { Access = RandomAccess(), IsNullable = _dice.Percent(8) };
        }

        foreach ((int index, string name) in _dice.Shuffled(FieldNames).Take(_dice.Between(1, 4)).Index())
        {
            Property field = Vary(new Property(name, FieldKind(), Role.Field));
            yield return index == 0 ? field with { IsNeverSet = false } : field;
        }

        if (_dice.Percent(25))
        {
            yield return Computed("Age");
        }

        if (_dice.Percent(15))
        {
            yield return new Property("Cache", _dice.Pick(ValueKind.Unsupported), Role.Ignored) { Access = _dice.Pick(Access.Setter, Access.Constructor) };
        }
    }

    private Shape RandomShape(string name, Property[] properties) => new(name, _dice.Pick(Keywords), properties)
    {
        SecondConstructor = _dice.Percent(20) ? _dice.Pick("public", "private", "[JsonConstructor] public", "[JsonConstructor] private") : null,
        OtherMembers = [.. OtherMembers.Where(_ => _dice.Percent(12))],
        HasDefaults = _dice.Percent(15),
        IsOblivious = _dice.Percent(10),
    };

    private Shape Subclass(int number)
    {
        Property added = Vary(new Property($"Extra{number}", _dice.Percent(30) ? _dice.Pick(ValueKind.Extended) : FieldKind(), Role.Field));
        Property existing = _dice.Pick(Main.With(Role.Field));
        Property[] own = _dice.Between(0, 13) switch
        {
            0 => [],
            1 or 2 => [added],
            3 => [added with { Kind = ValueKind.Tag, Role = Role.Tag, Initial = null }],
            4 or 5 => [new Property("Remarks", _dice.Pick(ValueKind.Unsupported), _dice.Pick(Role.Field, Role.Field, Role.Ignored))],
            6 => [added, new Property("Remarks", _dice.Pick(ValueKind.Unsupported), Role.Field)],
            7 => [Computed($"Score{number}")],
            8 => [new Property(_dice.Pick("CheckedAt", "Time"), _dice.Pick(ValueKind.Times), Role.Field) { IsNullable = _dice.Percent(50) }],
            9 => [added with { StoredName = existing.Column }],
            10 => [new Property(Session.ThrowingProperty, ValueKind.Text, Role.Field) { Access = Access.Throwing }],
            _ when existing.Modifier is not "" => [existing with { Modifier = "override ", StoredName = _dice.Pick(existing.StoredName, "renamed") }],
            _ => [new Property(existing.Name, existing.Kind, Role.Field) { Modifier = "new " }],
        };

        // C# does not allow hiding a required or positional member.
        bool hidesFixed = Main.All.Any(inherited => inherited.Access is Access.Required or Access.Constructor && own.Any(each => each.Name == inherited.Name));
        return new Shape($"Special{number}", Main.Keyword, hidesFixed ? [] : own)
        {
            Base = Main,
            StoredName = _dice.Percent(15) ? "special" : null,
            OtherMembers = _dice.Percent(12) ? [_dice.Pick(PublicField, "public event EventHandler? Checked;")] : [],
        };
    }

    private Shape View(int number)
    {
        List<Property> properties = [.. Main.All.Where(property => _dice.Percent(property.Role == Role.Field ? 65 : 85)).Select(Reinterpret)];
        if (properties.Count == 0 || _dice.Percent(40))
        {
            properties.Add(Vary(new Property("Note", FieldKind(), Role.Field)) with { IsNullable = _dice.Percent(80), IsNeverSet = false });
        }

        if (_dice.Percent(15))
        {
            properties.Add(Computed("Rank"));
        }

        return RandomShape($"View{number}", [.. properties]) with { StoredName = Main.Measurement };
    }

    private Property Reinterpret(Property property)
    {
        if (property.Role == Role.Ignored || property.Access == Access.Computed)
        {
            return property with { Modifier = "" };
        }

        Property plain = property with { Access = RandomAccess(), Initial = null, IsNeverSet = false, Modifier = "" };
        return _dice.Between(0, 11) switch
        {
            0 or 1 => plain with { IsNullable = !property.IsNullable },
            2 or 3 when ValueKind.Numbers.Contains(property.Kind) => plain with { Kind = _dice.Pick(ValueKind.Numbers) },
            2 when property.Role == Role.Time => plain with { Kind = _dice.Pick(ValueKind.Times) },
            4 when property.Role == Role.Tag => plain with { Role = Role.Field },
            5 when property.Role != Role.Time => plain with { StoredName = property.Column.ToUpperInvariant(), IsNullable = true },
            6 when property.Role == Role.Field && _dice.Percent(40) => plain with { Kind = FieldKind() },
            _ => plain,
        };
    }

    private Property Vary(Property property)
    {
        bool isNullable = _dice.Percent(35);
        return property with
        {
            Access = RandomAccess(),
            IsNullable = isNullable,
            IsNeverSet = isNullable && _dice.Percent(35),
            StoredName = _dice.Percent(15) ? _dice.Pick(property.Name, $"{property.Name} (raw)", $"x_{property.Column}") : null,
            Initial = _dice.Percent(20) ? _dice.Pick(property.Kind.Values) : null,
            JsonAttribute = _dice.Percent(10) ? _dice.Pick("JsonIgnore", "JsonRequired", "JsonPropertyName(\"other\")") : null,
        };
    }

    private Property Computed(string name) =>
        new(name, ValueKind.Double, Role.Field) { Access = Access.Computed, Initial = _dice.Pick(ByTheClock, ByTheClock, "2.5") };

    private Access RandomAccess() => _dice.Percent(82)
        ? _dice.Pick(Access.Setter, Access.Setter, Access.Init, Access.Constructor, Access.Constructor)
        : _dice.Pick(Access.Required, Access.WrappingSetter, Access.PrivateSetter, Access.NamesakeField, Access.UnrelatedField);

    private ValueKind FieldKind() => _dice.HasAdditions && _dice.Percent(55) ? ExtendedKind() : _dice.Pick(ValueKind.Basic);

    private ValueKind ExtendedKind() => _dice.Pick([.. ValueKind.Extended, ValueKind.Converted]);
}
