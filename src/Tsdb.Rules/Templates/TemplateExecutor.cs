using System.Text;
using Tsdb.Model.Labels;
using static Tsdb.Rules.Templates.TemplateNode;

namespace Tsdb.Rules.Templates;

/// <summary>Executes a parsed template. Values are those of <see cref="TemplateValues"/>. Single use.</summary>
internal sealed class TemplateExecutor(Dictionary<string, TemplateNode[]> definitions, Expansion expansion)
{
    /// <summary>The variables that Prometheus declares before the text; named templates do not see them.</summary>
    public static readonly (string Name, Func<TemplateData, object> Value)[] Predeclared =
    [
        ("$labels", data => data.Labels), ("$externalLabels", data => data.ExternalLabels), ("$externalURL", data => data.ExternalUrl),
        ("$value", data => data.Value),
    ];

    private static readonly object NotPiped = new();

    private readonly StringBuilder _output = new();
    private List<(string Name, object? Value)> _variables = new(8) { ("$", expansion.Data.Root ?? expansion.Data) };
    private int _depth;

    /// <summary>The first and the last node of what is being executed.</summary>
    public (TemplateNode First, TemplateNode Last) Place { get; private set; }

    /// <summary>The name of the definition that is being executed; null outside of one.</summary>
    public string? Definition { get; private set; }

    /// <exception cref="ExpansionException">The execution fails at <see cref="Place"/>.</exception>
    public string Execute(TemplateNode[] nodes)
    {
        foreach ((string name, Func<TemplateData, object> value) in Predeclared)
        {
            _variables.Add((name, value(expansion.Data)));
        }

        Run(nodes, _variables[0].Value);
        return _output.ToString();
    }

    private void Descend()
    {
        if (++_depth > TemplateLimits.MaxDepth)
        {
            throw new ExpansionException($"exceeded maximum template depth ({TemplateLimits.MaxDepth})");
        }
    }

    // Returns the break or continue that ended the list, if any.
    private Jump? Run(TemplateNode[] nodes, object? dot)
    {
        Descend();
        Jump? jump = null;
        for (int i = 0; i < nodes.Length && jump is null; i++)
        {
            Place = (nodes[i], nodes[i]);
            expansion.CountSteps(1);
            switch (nodes[i])
            {
                case Plain plain:
                    Write(plain.Text);
                    break;
                case Pipeline pipeline:
                    object? value = Evaluate(pipeline, dot);
                    Write(pipeline.Variables.Length > 0 ? "" : expansion.Data.Escape(GoFormatter.PrintResult(value)));
                    break;
                case Control control:
                    jump = Run(control, dot);
                    break;
                case Call call:
                    Run(call, dot);
                    break;
                default:
                    jump = (Jump)nodes[i];
                    break;
            }
        }

        _depth--;
        return jump;
    }

    private void Write(string text)
    {
        ExpansionException.ThrowIfTooLong(_output.Length + text.Length);
        _output.Append(text);
    }

    private void Run(Call call, object? dot)
    {
        expansion.CountCharacters(call.Name.Length);
        TemplateNode[] body = definitions.GetValueOrDefault(call.Name) ?? throw new ExpansionException($"template {GoText.Excerpt(call.Name)} not defined");
        object? argument = call.Argument is null ? null : Evaluate(call.Argument, dot);
        (List<(string, object?)> variables, string? definition) = (_variables, Definition);
        (_variables, Definition) = ([("$", argument)], call.Name);
        Run(body, argument);
        (_variables, Definition) = (variables, definition);
    }

    private Jump? Run(Control control, object? dot)
    {
        int variableCount = _variables.Count;
        object? subject = Evaluate(control.Subject, dot);
        Jump? jump = control.Keyword == "range" ? (Iterate(control, subject) ? null : Run(control.Otherwise, dot))
            : TemplateValues.IsTrue(subject) ? Run(control.Body, control.Keyword == "with" ? subject : dot)
            : Run(control.Otherwise, dot);
        _variables.RemoveRange(variableCount, _variables.Count - variableCount);
        return jump;
    }

    // Returns false if there is nothing to iterate over.
    private bool Iterate(Control range, object? subject)
    {
        string[] names = range.Subject.Variables;
        IEnumerable<(object Key, object? Value)> items = subject switch
        {
            null => [],
            object[] list => list.Select((item, i) => ((object)new GoInteger(i), (object?)item)),
            LabelSet or SortedDictionary<string, object?> => TemplateValues.Entries(subject).Select(entry => ((object)entry.Key, entry.Value)),
            GoInteger count when names.Length < 2 =>
                Enumerable.Range(0, (int)Math.Clamp(count.Value, 0, int.MaxValue)).Select(i => ((object)count, (object?)(count with { Value = i }))),
            _ => throw new ExpansionException($"range can't iterate over {TemplateValues.TypeOf(subject)}{(names.Length < 2 ? "" : " with two variables")}"),
        };
        (int variableCount, bool hasItems) = (_variables.Count, false);
        foreach ((object key, object? value) in items)
        {
            expansion.CountIteration();
            hasItems = true;
            for (int i = 0; i < names.Length; i++)
            {
                _variables[IndexOf(names[i])] = (names[i], i == names.Length - 1 ? value : key);
            }

            Jump? jump = Run(range.Body, value);
            _variables.RemoveRange(variableCount, _variables.Count - variableCount);
            if (jump is { IsBreak: true })
            {
                break;
            }
        }

        return hasItems;
    }

    private int IndexOf(string variable)
    {
        expansion.CountCharacters((long)_variables.Count * (1 + (variable.Length / TemplateLimits.CharactersPerStep)));
        int index = _variables.Count - 1;
        while (index >= 0 && _variables[index].Name != variable)
        {
            index--;
        }

        return index >= 0 ? index : throw new ExpansionException($"undefined variable {GoText.Excerpt(variable)}");
    }

    private object? Evaluate(Pipeline pipeline, object? dot)
    {
        Descend();
        object? value = NotPiped;
        foreach (TemplateNode[] command in pipeline.Commands)
        {
            value = command[0] is Constant { Value: null } ? throw new ExpansionException("nil is not a command")
                : Evaluate(command[0], command.AsSpan(1), value, dot);
        }

        foreach (string name in pipeline.Variables)
        {
            if (pipeline.Assigns)
            {
                _variables[IndexOf(name)] = (name, value);
            }
            else
            {
                _variables.Add((name, value));
            }
        }

        _depth--;
        return value;
    }

    private object? Evaluate(TemplateNode operand, ReadOnlySpan<TemplateNode> arguments, object? piped, object? dot)
    {
        Place = (operand, operand);
        expansion.CountSteps(1);
        switch (operand)
        {
            case Function { Name: "and" or "or" } logical when arguments.Length > 0 || piped != NotPiped:
                return EvaluateUntil(logical.Name == "or", arguments, piped, dot);
            case Function function:
                return Invoke(function, arguments, piped, dot);
            case Members members:
                object? value = Evaluate(members.Receiver, [], NotPiped, dot);
                for (int i = 0; i < members.Names.Length; i++)
                {
                    expansion.CountCharacters(members.Names[i].Length + TemplateValues.SizeOf(value));
                    object?[] values = i == members.Names.Length - 1 ? EvaluateAll(arguments, piped, dot) : [];
                    Place = (operand, operand);
                    value = expansion.Data.Methods?.Invoke(value, members.Names[i], values) ?? TemplateValues.Member(value, members.Names[i], values);
                }

                return value;
            default:
                return arguments.Length > 0 || piped != NotPiped ? throw new ExpansionException("can't give argument to non-function") : operand switch
                {
                    Constant constant => constant.Value,
                    Variable variable => _variables[IndexOf(variable.Name)].Value,
                    Pipeline pipeline => Evaluate(pipeline, dot),
                    _ => dot,
                };
        }
    }

    private object? Invoke(Function function, ReadOnlySpan<TemplateNode> arguments, object? piped, object? dot)
    {
        TemplateFunctions.CheckCount(function.Name, arguments.Length + (piped == NotPiped ? 0 : 1));
        object?[] values = EvaluateAll(arguments, piped, dot);
        try
        {
            return TemplateFunctions.Call(function.Name, values, expansion);
        }
        catch (ExpansionException error) when (!error.IsAboutArgument)
        {
            Place = (function, arguments.IsEmpty ? function : arguments[^1]);
            throw new ExpansionException($"error calling {function.Name}: {error.Message}");
        }
    }

    private object? EvaluateUntil(bool truth, ReadOnlySpan<TemplateNode> arguments, object? piped, object? dot)
    {
        object? value = null;
        foreach (TemplateNode argument in arguments)
        {
            value = Evaluate(argument, [], NotPiped, dot);
            if (TemplateValues.IsTrue(value) == truth)
            {
                return value;
            }
        }

        return piped == NotPiped ? value : piped;
    }

    private object?[] EvaluateAll(ReadOnlySpan<TemplateNode> arguments, object? piped, object? dot)
    {
        int count = arguments.Length + (piped == NotPiped ? 0 : 1);
        object?[] values = count == 0 ? [] : new object?[count];
        for (int i = 0; i < count; i++)
        {
            values[i] = i < arguments.Length ? Evaluate(arguments[i], [], NotPiped, dot) : piped;
            expansion.CountCharacters(TemplateValues.SizeOf(values[i]));
        }

        return values;
    }
}
