namespace Tsdb.Differential.Tests.Releases.Generating;

/// <summary>The names that a program uses: mostly those that it has written, and sometimes others.</summary>
internal sealed class Vocabulary(Dice dice, TypeFamily types)
{
    private readonly List<string> _measurements = [];
    private readonly string? _database = dice.Pick(null, null, null, null, "tsdb", "home", "home");
    private readonly int _otherDatabasePercent = dice.Pick(0, 0, 0, 25);

    public static string Quote(string name) => $"\"{name}\"";

    /// <summary>Notes that records are written as a type, and returns it.</summary>
    public Shape Written(Shape shape)
    {
        _measurements.Add(shape.Measurement);
        return shape;
    }

    public string? Database() => dice.Percent(_otherDatabasePercent) ? dice.Pick(null, "home", "lab") : _database;

    public string Measurement() => _measurements.Count > 0 && dice.Percent(95) ? dice.Pick(_measurements) : dice.Pick(types.Main.Measurement, "Door", "door");

    public Property Field() => dice.Pick(types.Main.With(Role.Field));

    public Property Tag() => dice.Pick([.. types.Main.With(Role.Tag).DefaultIfEmpty(new Property("Room", ValueKind.Tag, Role.Tag))]);

    public string Metric() => dice.Percent(75) ? dice.Pick("temperature", "temperature", "requests_total") : $"{Measurement()}_{Field().Column}";

    public string Selector()
    {
        string metric = $"__name__={Quote(dice.Percent(8) ? Measurement() : Metric())}";
        return dice.Pick($"{{{metric}}}", $"{{{metric}}}", $"{{{metric},room=\"hall\"}}", $"{{{metric},db!=\"lab\"}}", "{__name__=~\".+\"}");
    }
}
