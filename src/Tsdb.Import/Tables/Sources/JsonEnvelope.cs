using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Finds the rows within a JSON object: an array of objects or of arrays, parallel arrays, or an object whose names are times.</summary>
/// <param name="Rows">The members of each row. An object may itself be an envelope.</param>
/// <param name="Others">The members around the rows.</param>
internal sealed partial record JsonEnvelope(IEnumerable<List<JsonMember>> Rows, List<JsonMember> Others)
{
    private const int ExaminedElements = 3;

    /// <summary>Returns null if the members are one row.</summary>
    /// <exception cref="TableQuestionException">Several of them hold rows.</exception>
    public static JsonEnvelope? Find(List<JsonMember> members, SourceOptions options)
    {
        if (members.TrueForAll(member => member.IsScalar))
        {
            return null;
        }

        if (SplitFrame.FindRows(members, data => HoldsRows(data, hasOwnTime: false, options)) is { } frame)
        {
            return new JsonEnvelope(frame, []);
        }

        JsonMember[] holders = [.. FindHolders(members, options)];
        holders = holders is [] && members.FindAll(member => ListsSources(member, options)) is [var list] ? [list] : holders;
        JsonMember[] named = Array.FindAll(holders, holder => options.RowPaths.Contains(holder.Path));
        if ((named is [] ? holders : named) is not [var chosen])
        {
            string[] paths = [.. holders.Select(holder => holder.Path)];
            return paths is [] ? null : throw new TableQuestionException(new(SourceOptions.RowsParameter, "Several members of the JSON hold rows.", paths));
        }

        // The user has chosen among several tables, so the others are left out.
        JsonMember[] declined = [.. holders.Where(holder => holder.Path != chosen.Path)];
        List<JsonMember> others = members.FindAll(member => !declined.Any(holder => PartsOf(holder, members).Contains(member.Path)));
        if (IsTimeColumn(chosen))
        {
            List<JsonMember> columns = others.FindAll(member => member.Length == chosen.Length);
            return new JsonEnvelope(Zip(columns, chosen.Parent), others.FindAll(member => member.Length != chosen.Length));
        }

        others.RemoveAll(member => member.Path == chosen.Path);
        if (chosen.Length < 0)
        {
            return new JsonEnvelope(chosen.Value.EnumerateObject().Select(row => RowAt(row, chosen)), others);
        }

        int width = chosen.Value[0].ValueKind == JsonValueKind.Array ? chosen.Value[0].GetArrayLength() : 0;
        int header = others.FindIndex(member => member.Length == width && HeaderName().IsMatch(member.Key) && AreNames(member.Value));
        string[]? names = header < 0 ? null : NamesOf(others[header].Value);
        others = [.. others.Where((_, index) => index != header)];
        return new JsonEnvelope(ElementsOf(chosen.Value, names), others);
    }

    /// <summary>Returns true for an array of strings, none of which is a time.</summary>
    public static bool AreNames(JsonElement row) => row.ValueKind == JsonValueKind.Array && row.GetArrayLength() > 0
        && row.EnumerateArray().All(cell => cell.ValueKind == JsonValueKind.String && TimeShapes.Of(cell.GetString()!) == TimeShape.None);

    public static string[] NamesOf(JsonElement header) => [.. header.EnumerateArray().Select(name => name.GetString()!)];

    /// <summary>Returns the members of an object, or the elements of an array with the names of a header.</summary>
    public static List<JsonMember> MembersOf(JsonElement row, string[]? names) => row.ValueKind switch
    {
        JsonValueKind.Object => JsonMembers.Of(row),
        JsonValueKind.Array =>
            [.. row.EnumerateArray().Select((cell, index) => new JsonMember(names?.ElementAtOrDefault(index) ?? $"column_{index + 1}", cell))],
        _ => [new JsonMember("value", row)],
    };

    private static IEnumerable<JsonMember> FindHolders(List<JsonMember> members, SourceOptions options)
    {
        List<JsonMember> nested = members.FindAll(member => member.Length > 0 || member.Value.ValueKind == JsonValueKind.Object);
        bool hasOwnTime = nested.Count > 0 && members.Exists(member => member.IsTimeOfReading);
        return nested.Where(member => options.RowPaths.Contains(member.Path) || (!options.IsColumn(member.Path) && HoldsRows(member, hasOwnTime, options)))
            .DistinctBy(member => IsTimeColumn(member) ? member.Parent : member.Path);
    }

    // Beside a time, a short array describes that reading, as the gateways that received it do, unless its name says otherwise.
    private static bool HoldsRows(JsonMember member, bool hasOwnTime, SourceOptions options)
    {
        if (member.Length < 0 || IsTimeColumn(member))
        {
            return true;
        }

        bool isLong = member.Length > JsonMembers.MaxExpandedElements;
        if (hasOwnTime && !isLong && !RowsName().IsMatch(member.Key))
        {
            return false;
        }

        return member.Value.EnumerateArray().Take(ExaminedElements).Any(element => element.ValueKind switch
        {
            JsonValueKind.Object => isLong || IsRow(JsonMembers.Of(element)),
            JsonValueKind.Array => MembersOf(element, names: null).Exists(cell => cell.IsTime),
            _ => false,
        });

        bool IsRow(List<JsonMember> own) => own.Exists(one => one.IsTime || ColumnNames.IsOrigin(one.Key)) || FindHolders(own, options).Any();
    }

    // The gateways that have received a reading are no sources, and a row for each would multiply it.
    private static bool ListsSources(JsonMember member, SourceOptions options) =>
        member.Length > 0 && member.Value[0].ValueKind == JsonValueKind.Object && options.MayListSources(member.Path) && !options.IsColumn(member.Path)
        && !ReceiversName().IsMatch(member.Key)
        && JsonMembers.Of(member.Value[0]).Exists(one => one.Value.ValueKind == JsonValueKind.String || ColumnNames.IsIdentifier(one.Key));

    private static bool IsTimeColumn(JsonMember member) =>
        member.Length > 0 && ColumnNames.SuggestsTime(member.Key) && (member with { Value = member.Value[0] }).IsTime;

    private static IEnumerable<string> PartsOf(JsonMember holder, List<JsonMember> members) => IsTimeColumn(holder)
        ? members.Where(member => member.Length == holder.Length && member.Parent == holder.Parent).Select(member => member.Path)
        : [holder.Path];

    private static IEnumerable<List<JsonMember>> ElementsOf(JsonElement array, string[]? names)
    {
        bool hasHeader = names is null && AreNames(array[0]);
        names = hasHeader ? NamesOf(array[0]) : names;
        return array.EnumerateArray().Skip(hasHeader ? 1 : 0).Select(row => MembersOf(row, names));
    }

    private static List<JsonMember> RowAt(JsonProperty row, JsonMember holder) =>
    [
        new("time", JsonElement.Parse($"\"{JsonEncodedText.Encode(row.Name)}\"")),
        .. JsonMembers.Of(row.Value, row.Value.ValueKind == JsonValueKind.Object ? "" : holder.Path[holder.Parent.Length..]),
    ];

    private static IEnumerable<List<JsonMember>> Zip(List<JsonMember> columns, string parent)
    {
        string[] names = [.. columns.Select(column => column.Parent == parent ? column.Path[parent.Length..] : column.Path)];
        IEnumerator<JsonElement>[] cells = [.. columns.Select(column => (IEnumerator<JsonElement>)column.Value.EnumerateArray())];
        while (Array.TrueForAll(cells, column => column.MoveNext()))
        {
            yield return [.. names.Select((name, index) => new JsonMember(name, cells[index].Current))];
        }
    }

    [GeneratedRegex(
        @"(^|_)(data|values|readings|measurements|records|rows|items|results?|samples|points|series|history|feeds|features|list|events|entries"
        + @"|observations|prices|sensors|devices|channels|logs?|metrics|telemetry)\z")]
    private static partial Regex RowsName();

    [GeneratedRegex(@"^(rx_?(metadata|info)|gateways|gws|hotspots|receivers|base_?stations)\z")]
    private static partial Regex ReceiversName();

    [GeneratedRegex(@"^(columns|column_names|fields|headers?|names|labels|keys)\z")]
    private static partial Regex HeaderName();
}
