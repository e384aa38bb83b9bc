using static Tsdb.Differential.Tests.Releases.Generating.Step;
using static Tsdb.Differential.Tests.Releases.Generating.Vocabulary;

namespace Tsdb.Differential.Tests.Releases.Generating;

/// <summary>Random steps that read, delete or define. Their results do not depend on a server's clock.</summary>
internal sealed class QuerySteps(Dice dice, TypeFamily types, Vocabulary words)
{
    private const string Range = "time >= $since AND time < $until";

    private readonly Dictionary<string, string> _parameters = []; // of the statement that is being built

    public Step Records()
    {
        Shape shape = ReadType();
        return Enumerate($"db.QueryRecordsAsync<{shape.Name}>({Arguments(Select())}{OnWarning()})") with { Reads = shape };
    }

    public Step Table() => Result($"db.QueryInfluxQLAsync({Arguments(dice.Percent(75) ? Select() : Show())})");

    public static Step Everything(string? database) => Result($"db.QueryInfluxQLAsync(\"SELECT * FROM /.*/ GROUP BY *\", database: {Literal(database)})");

    public Step Definition()
    {
        string database = words.Database() ?? "tsdb";
        return Statement(dice.Pick(
            $"CREATE DATABASE {database}",
            $"CREATE RETENTION POLICY year ON {database} DURATION 5200w REPLICATION 1",
            $"CREATE DATABASE {database}; CREATE RETENTION POLICY year ON {database} DURATION 5200w REPLICATION 1",
            $"CREATE DATABASE {database}; CREATE RETENTION POLICY year ON {database} DURATION INF REPLICATION 1 DEFAULT",
            $"SELECT * INTO archive FROM {Quote(words.Measurement())} GROUP BY *"));
    }

    public Step Deletion()
    {
        string measurement = Quote(words.Measurement());
        return dice.Between(0, 6) switch
        {
            0 => Statement($"DELETE FROM {measurement} WHERE time <= {Parameter("until", "Session.Minute(1)")}"),
            1 => Statement($"DELETE FROM {measurement} WHERE {TagCondition()}"),
            2 => Statement($"DROP SERIES FROM {measurement} WHERE {TagCondition()}"),
            3 => Statement(dice.Pick($"DROP MEASUREMENT {measurement}", $"DELETE FROM {measurement}", $"DROP DATABASE {words.Database() ?? "lab"}")),
            4 or 5 when dice.HasAdditions => Await($"db.DeleteRecordsAsync<{types.Main.Name}>({Filter(types.Main)})"),
            _ => Await($"db.DeleteAsync({Literal(words.Selector())}, {dice.Pick("null", "Session.Minute(1)")}, {dice.Pick("null", "Session.Minute(2)")})"),
        };
    }

    public Step PromQL()
    {
        string selector = words.Selector();
        string query = Literal(dice.Pick(selector, $"sum({selector})", $"max by (room) ({selector}) * 2", $"sum(count_over_time({selector}[2h]))", "1 + 1"));
        return Result(dice.Pick(
            $"db.QueryAsync({query}, Session.Minute(4))",
            $"db.QueryAsync({Literal($"{selector}[2h]")}, Session.Now)",
            $"db.QueryRangeAsync({query}, Session.Start, Session.Minute(4), TimeSpan.FromMinutes(2))",
            $"db.LabelNamesAsync({dice.Pick("null", Literal(selector))})",
            $"db.LabelValuesAsync({Literal(dice.Pick("__name__", "room", "db", words.Tag().Column))})"));
    }

    public Step Filtered()
    {
        Shape shape = ReadType();
        string arguments = $"<{shape.Name}>({Filter(shape)}{OnWarning()})";
        return (dice.Percent(60) ? Enumerate($"db.ReadRecordsAsync{arguments}") : Result($"db.ReadLatestRecordAsync{arguments}")) with { Reads = shape };
    }

    public Step Scalars()
    {
        Property field = words.Field();
        string from = $"FROM {Quote(words.Measurement())}";
        return Enumerate(dice.Pick(
            $"db.QueryRecordsAsync<long>({Arguments($"SELECT count({Quote(field.Column)}) {from}")})",
            $"db.QueryRecordsAsync<{field.Type}>({Arguments($"SELECT {Quote(field.Column)} {from}")})",
            $"db.QuerySqlAsync<long>({Arguments($"SELECT count(*) {from}")})"));
    }

    public Step Sql()
    {
        (string field, string tag, string table) = (Quote(words.Field().Column), Quote(words.Tag().Column), Quote(words.Measurement()));
        string order = $"ORDER BY {string.Join(", ", ["time", .. types.Main.With(Role.Tag).Select(each => Quote(each.Column))])}";
        string query = dice.Between(0, 6) switch
        {
            0 => $"SELECT * FROM {table} WHERE {TimeRange()} {order}",
            1 => $"SELECT * FROM {table} WHERE {FieldCondition()} {order}",
            2 => $"SELECT {tag}, count(*) AS n, max({field}) AS {field} FROM {table} GROUP BY 1 ORDER BY 1",
            3 => $"SELECT date_trunc('hour', time) AS time, avg({field}) AS {field} FROM {table} GROUP BY 1 ORDER BY 1",
            4 => "SHOW TABLES",
            _ => $"SELECT * FROM {table} {order}",
        };
        Shape shape = ReadType();
        string arguments = Arguments(query);
        return dice.Percent(40)
            ? Result($"db.QuerySqlAsync({arguments})")
            : Enumerate($"db.QuerySqlAsync<{shape.Name}>({arguments}{OnWarning()})") with { Reads = shape };
    }

    private Step Statement(string text) =>
        Result($"db.QueryInfluxQLAsync({Arguments(text, dice.Percent(20) ? "lab" : words.Database())})") with { Changes = true };

    private Shape ReadType() => dice.Percent(45) ? types.Main : dice.Pick([.. types.Views, .. types.Views, .. types.Subclasses]);

    private string OnWarning() => dice.Percent(15) ? ", onWarning: session.Messages.Add" : "";

    private string Select()
    {
        string from = $"FROM {dice.Pick("", "", "", "", "", "", "", "", "", "autogen.", "year.", "raw.")}{Quote(words.Measurement())}";
        string[] fields = [.. types.Main.With(Role.Field).Select(field => Quote(field.Column))];
        string some = string.Join(", ", dice.Shuffled(fields).Take(dice.Between(1, 3)));
        string function = dice.Pick("mean", "sum", "count", "min", "max", "last", "first");
        string aggregates = string.Join(", ", fields.Select(field => $"{function}({field}) AS {field}"));
        return dice.Between(0, 13) switch
        {
            0 => $"SELECT * {from} GROUP BY * ORDER BY time DESC LIMIT 1",
            1 => $"SELECT {some} {from} WHERE {TimeRange()}{dice.Pick("", " GROUP BY *")}",
            2 => $"SELECT {aggregates} {from} GROUP BY *",
            3 => $"SELECT {aggregates} {from} WHERE {TimeRange()} GROUP BY time(2m), * fill({dice.Pick("null", "none", "0", "previous")})",
            4 => $"SELECT {function}({dice.Pick([.. fields, "*"])}) {from}",
            5 => $"SELECT * {from} WHERE {TagCondition()}",
            6 or 7 => $"SELECT * {from} WHERE {FieldCondition()}",
            8 => $"SELECT * FROM (SELECT * {from} GROUP BY *) GROUP BY *",
            9 => $"SELECT * {from} LIMIT 1; SELECT * {from} GROUP BY * LIMIT 2 OFFSET 1",
            _ => $"SELECT * {from}",
        };
    }

    private string Show() => dice.Pick(
        "SHOW MEASUREMENTS", "SHOW FIELD KEYS", "SHOW TAG KEYS", "SHOW SERIES", "SHOW DATABASES", "SHOW RETENTION POLICIES",
        $"SHOW TAG VALUES WITH KEY = {Quote(words.Tag().Column)}");

    private string TimeRange()
    {
        Parameter("since", dice.Pick("Session.Start", "Session.Minute(1).UtcDateTime", "\"2025-06-15T12:01:00Z\""));
        Parameter("until", dice.Pick("Session.Minute(3)", "Session.Minute(6).ToOffset(TimeSpan.FromHours(-5))"));
        return Range;
    }

    private string TagCondition()
    {
        Property tag = words.Tag();
        string value = dice.Percent(8) ? "7" : dice.Pick(tag.Kind.Values);
        return (dice.HasAdditions ? dice.Between(0, 4) : 0) switch
        {
            3 => $"{Quote(tag.Column)} IN {Parameter("tags", "new[] { \"a\", \"7\" }")}",
            4 => $"{Quote(tag.Column)} =~ {Parameter("pattern", "new Regex(\"^A\", RegexOptions.IgnoreCase)")}",
            _ => $"{Quote(tag.Column)} {dice.Pick("=", "=", "!=")} {Parameter("tag", value)}",
        };
    }

    private string FieldCondition()
    {
        Property field = words.Field();
        ValueKind kind = dice.Percent(85) ? field.Kind : dice.Pick(ValueKind.Basic);
        return $"{Quote(field.Column)} {dice.Pick("=", "!=", ">", ">=", "<", "<=")} {Parameter("operand", dice.Pick(kind.Values))}";
    }

    private string Filter(Shape shape)
    {
        List<string> members = [$"Database = {Literal(words.Database())}"];
        members.AddRange(new[] { "Start = Session.Minute(1)", "End = Session.Minute(2)", $"Measurement = {Literal(words.Measurement())}" }
            .Where(_ => dice.Percent(35)));
        members.AddRange(shape.With(Role.Tag).Take(dice.Between(0, 1)).Select(tag =>
            $"Tags = {{ [{Literal(dice.Pick(tag.Name, tag.Column))}] = {dice.Pick([.. tag.Kind.Values, "null", "new Regex(\"a|7\")"])} }}"));
        return $"new TsdbFilter {{ {string.Join(", ", members)} }}";
    }

    private string Parameter(string name, string value)
    {
        _parameters[name] = value;
        return $"${name}";
    }

    private string Arguments(string statement) => Arguments(statement, words.Database());

    // Returns the statement, its parameters and the database, as C# arguments.
    private string Arguments(string statement, string? database)
    {
        string parameters = dice.HasAdditions && dice.Percent(50)
            ? $"new {{ {string.Join(", ", _parameters.Select(each => $"{each.Key} = {each.Value}"))} }}"
            : $"new Dictionary<string, object> {{ {string.Join(", ", _parameters.Select(each => $"[\"{each.Key}\"] = {each.Value}"))} }}";
        string optional = _parameters.Count == 0 ? "" : $"{parameters}, ";
        _parameters.Clear();
        return $"{Literal(statement)}, {optional}database: {Literal(database)}";
    }
}
