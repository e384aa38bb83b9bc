using Tsdb.Differential.Tests.Releases.Host;
using static Tsdb.Differential.Tests.Releases.Generating.Step;

namespace Tsdb.Differential.Tests.Releases.Generating;

/// <summary>Random steps that write. Tags and times come from small sets, so many writes correct an earlier row.</summary>
internal sealed class WriteSteps(Dice dice, TypeFamily types, Vocabulary words)
{
    private static readonly string[] BadLines = ["door temp=21,5", "door", "door,room temp=1", "door temp=1 noon", "door state=\"open", "door temp=1e999"];

    private bool _hasInvalidValue; // in the last instance

    public Step Record()
    {
        (Shape declared, Shape actual) = RandomTypes();
        string instance = Instance(actual, "r0");
        return Do($"{instance}db.WriteRecord<{declared.Name}>(r0, {Literal(words.Database())});") with { Traits = TraitsOf(declared, actual) };
    }

    public Step Batch()
    {
        (Shape declared, Shape actual) = RandomTypes();
        string[] names = [.. Enumerable.Range(0, dice.Between(1, 4)).Select(index => $"r{index}")];
        string records = $"new {declared.Name}[] {{ {string.Join(", ", names)} }}{dice.Pick("", ".ToAsyncEnumerable()")}";
        string options = $"new() {{ Database = {Literal(words.Database())}, Duplicates = TsdbDuplicates.{dice.Pick("Reject", "Keep", "Keep", "Overwrite")} }}";
        return Await($"{string.Concat(names.Select(name => Instance(actual, name)))}db.WriteRecordsAsync({records}, {options})");
    }

    public Step Sample()
    {
        string labels = dice.Pick("(\"room\", \"hall\")", "(\"room\", \"kitchen\"), (\"floor\", \"1\")", "(\"room\", \"hall\"), (\"db\", \"lab\")");
        string metric = Literal(words.Metric());
        string value = dice.Pick([.. ValueKind.Double.Values, "double.NaN"]);
        string time = $"Session.Minute({dice.Between(0, 3)})";
        return Do(dice.Pick(
            $"db.Write({metric}, {time}, {value}, {labels});",
            $"db.Write(LabelSet.OfMetric({metric}, {labels}), {time}, {value});",
            $"db.Write({metric}, {value}, {labels});"));
    }

    public Step Lines()
    {
        string? policy = dice.Pick(null, null, "autogen", "year", "raw", "raw");
        string lines = string.Join('\n', Enumerable.Range(0, dice.Between(1, 3)).Select(_ => dice.Percent(15) ? dice.Pick(BadLines) : Line()));
        return new Step($"return session.WriteLines({Literal(lines)}, {Literal(words.Database())}, {Literal(policy)});", Changes: true);
    }

    public Step UncheckedLines() => new($"return session.IsRejectionReported({Literal($"{Line()}\n{dice.Pick(BadLines)}")});", Changes: true);

    private Traits TraitsOf(Shape declared, Shape actual)
    {
        Property[] stored = [.. actual.All.Where(property => property.Role != Role.Ignored)];
        bool isStorable = !_hasInvalidValue && !actual.OtherMembers.Contains(TypeFamily.PublicField)
            && stored.All(property => !ValueKind.Unsupported.Contains(property.Kind) && property.Access != Access.Throwing);
        Traits traits = isStorable && stored.ExceptBy(declared.All.Select(each => each.Column), each => each.Column).Any() ? Traits.BaseType : Traits.None;
        return stored.Any(property => property.Kind == ValueKind.Float) ? traits | Traits.Float : traits;
    }

    private (Shape Declared, Shape Actual) RandomTypes()
    {
        Shape actual = types.Subclasses.Length > 0 && dice.Percent(45) ? dice.Pick(types.Subclasses) : types.Main;
        if (types.Main.Interface is { } contract && (types.Main.OmitsAttributes || dice.Percent(60)))
        {
            return (words.Written(contract), actual);
        }

        if (dice.Percent(8))
        {
            Shape view = dice.Pick(types.Views);
            return (words.Written(view), view);
        }

        return (words.Written(dice.Percent(90) ? types.Main : actual), actual);
    }

    private string Instance(Shape shape, string variable)
    {
        _hasInvalidValue = false;
        string arguments = string.Join(", ", shape.Parameters.Select(property => Value(shape, property)));
        IEnumerable<string> initializers = shape.All
            .Where(property => property.Access is Access.Setter or Access.Init or Access.Required or Access.WrappingSetter)
            .Select(property => $"{property.Name} = {Value(shape, property)}");
        IEnumerable<string> calls = shape.All.Where(property => property.HasSetMethod)
            .Select(property => $"{variable}.Set{property.Name}({Value(shape, property)}); ");
        return $"var {variable} = new {shape.Name}({arguments}) {{ {string.Join(", ", initializers)} }}; {string.Concat(calls)}";
    }

    private string Value(Shape shape, Property property)
    {
        if (property.IsNeverSet || (property.IsNullable && dice.Percent(20)))
        {
            return "null";
        }

        // A program of 0.4.0 had no reason to keep what its subclasses add within the limits.
        int invalidPercent = shape.Base is not null && shape.Own.Contains(property) ? 15 : 1;
        if (property.Kind.Invalid is null || !dice.Percent(invalidPercent))
        {
            return dice.Pick(property.Kind.Values);
        }

        _hasInvalidValue |= property.Kind.Invalid != "null!" || !property.IsNullable;
        return property.Kind.Invalid;
    }

    private string Line()
    {
        long timeNs = Session.Minute(dice.Between(0, 5)).ToUnixTimeSeconds() * 1_000_000_000;
        if (dice.Percent(20))
        {
            return $"door,room=hall temp=21.5,state=\"open\" {timeNs}";
        }

        IEnumerable<string> tags = types.Main.With(Role.Tag).Select(tag => $",{Escape(tag.Column)}={dice.Pick("a", "b")}");
        IEnumerable<string> fields = types.Main.With(Role.Field).Select(field => $"{Escape(field.Column)}={LineValue(field)}");
        return $"{Escape(words.Measurement())}{string.Concat(tags)} {string.Join(',', fields)} {timeNs}";

        static string Escape(string name) => name.Replace(" ", "\\ ", StringComparison.Ordinal);
    }

    private string LineValue(Property field) => field.Kind.Line is { } value && dice.Percent(93) ? value : dice.Pick(ValueKind.Basic).Line!;
}
