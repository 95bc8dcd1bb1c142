if(critique.images, concat('{"messages":[{"role":"user","content":[',
  array_join(regexp_extract_all(chat, r'\{"type":"image","image":"(?:[^"\\]++|\\.)*"\}', 0), ','), ',',
  to_json(named_struct('type', 'text', 'text', critique.prompt)), ']}]}'), '') AS chat
